package io.trivet.server.tls;

import io.trivet.server.config.Installation;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The certificate that expires first, of all that some connections need. */
public record CertificateExpiry(Role role, X509Certificate certificate, Path file) {
    /** The longest time before its expiry at which a certificate counts as overdue for renewal. */
    private static final Duration RENEWAL = Duration.ofDays(14);

    /** What connections need a certificate for. */
    public enum Role {
        LEAF("the certificate"),
        INTERMEDIATE("the intermediate CA"),
        /** The CA to which this side's certificate chains. */
        CA("the CA"),
        /** A CA by which this side accepts clients or members. */
        TRUSTED_CA("the trusted CA");

        private final String words;

        Role(String words) {
            this.words = words;
        }
    }

    public Instant time() {
        return certificate.getNotAfter().toInstant();
    }

    /** Whether the renewal is overdue. Short-lived certificates are overdue only in the last tenth of their lifetime. */
    public boolean isNear(Instant now) {
        Duration lastTenth =
                Duration.between(certificate.getNotBefore().toInstant(), time()).dividedBy(10);
        return now.isAfter(time().minus(lastTenth.compareTo(RENEWAL) < 0 ? lastTenth : RENEWAL));
    }

    /** The warning for an expiry that {@link #isNear}, in a section of the configuration. */
    public String reminder(String section, Instant now) {
        boolean isAuthority = role == Role.CA || role == Role.TRUSTED_CA;
        return section + " needs a new certificate, or connections will fail: " + this
                + (time().isBefore(now) ? " (expired)" : "")
                + (isAuthority ? "; take all steps of " + Installation.file("docs/tls.md") + "#replace-a-ca" : "");
    }

    /** Returns the earlier expiry, and this one for a tie. */
    CertificateExpiry earlier(CertificateExpiry other) {
        return other.time().isBefore(time()) ? other : this;
    }

    /** The certificate's role, subject and file, for people. */
    public String name() {
        return role.words + " " + certificate.getSubjectX500Principal().getName() + " in " + file;
    }

    @Override
    public String toString() {
        return name() + ", valid until " + time();
    }
}
