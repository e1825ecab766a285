package io.trivet.server.tls;

import io.trivet.server.config.NodeConfig.Address;
import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLSession;

/**
 * For whom a certificate was issued.
 *
 * @param subject for messages
 * @param names its common name and DNS names, in lower case
 * @param addresses its IP addresses, in the form of {@link Address#host}
 */
public record CertificateNames(String subject, Set<String> names, Set<String> addresses) {
    /** The types of the subject's alternative names (RFC 5280, section 4.2.1.6). */
    private static final Integer DNS_NAME = 2;

    private static final Integer IP_ADDRESS = 7;

    /** The names in the peer's certificate. */
    public static CertificateNames of(SSLSession session) throws IOException {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (CertificateParsingException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        Set<String> names = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        String commonName = CommonName.of(certificate);
        if (commonName != null) {
            names.add(commonName.toLowerCase(Locale.ROOT));
        }
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> alternative : Objects.requireNonNullElse(alternatives, List.<List<?>>of())) {
            String text = String.valueOf(alternative.get(1)).toLowerCase(Locale.ROOT);
            if (DNS_NAME.equals(alternative.get(0))) {
                names.add(text);
            } else if (IP_ADDRESS.equals(alternative.get(0)) && !text.contains("/")) { // with a mask, it is a range
                addresses.add(
                        text.contains(":") ? Address.parse("[" + text + "]:1").host() : text);
            }
        }
        return new CertificateNames(
                certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cntrl}", "?"),
                Set.copyOf(names),
                Set.copyOf(addresses));
    }

    /** Whether it has this very name, ignoring case. */
    boolean has(String name) {
        return names.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Whether it is valid for a host. A wildcard stands for a name's first label (RFC 6125, section 6.4.3). */
    boolean covers(Address address) {
        String host = address.host();
        int dot = host.indexOf('.');
        return names.contains(host)
                || (address.isLiteral()
                        ? addresses.contains(host)
                        : dot > 0 && names.contains("*" + host.substring(dot)));
    }

    /**
     * Whether it names a member's ID or Raft host. Names of loopback do not count, as the certificates of any machine may have them.
     *
     * @param id empty if it is unknown
     */
    public boolean identifies(String id, Address raft) {
        boolean isIdUsable = !id.isEmpty() && !new Address(id.toLowerCase(Locale.ROOT), raft.port()).isLoopback();
        return (isIdUsable && has(id)) || (!raft.isLoopback() && covers(raft));
    }

    /** Why it is not a member's, if it {@link #identifies} none. */
    public String notOfMember() {
        return this + " names no member's ID or Raft host, and raft.tls.allowed_names is not set";
    }

    /** The beginning of a sentence about its owner. */
    @Override
    public String toString() {
        return "its certificate for '" + subject + "'";
    }
}
