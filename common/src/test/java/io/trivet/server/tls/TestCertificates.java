package io.trivet.server.tls;

import io.trivet.server.tls.CertificateAuthority.Credential;
import java.time.Duration;
import java.util.List;

/** Certificates as other CAs issue them. */
public final class TestCertificates {
    private TestCertificates() {}

    /** @param uses {@code both}, {@code client}, {@code any} for anyExtendedKeyUsage, or {@code absent} for no such extension */
    public static Credential issue(CertificateAuthority authority, String name, String host, String uses) {
        List<String> identifiers = switch (uses) {
            case "both" -> List.of(CertificateAuthority.FOR_SERVERS, CertificateAuthority.FOR_CLIENTS);
            case "client" -> List.of(CertificateAuthority.FOR_CLIENTS);
            case "any" -> List.of("2.5.29.37.0");
            case "absent" -> List.of();
            default -> throw new IllegalArgumentException(uses);
        };
        return authority.issue(name, List.of(host), Duration.ofDays(1), identifiers);
    }
}
