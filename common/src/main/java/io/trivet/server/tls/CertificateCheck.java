package io.trivet.server.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Finds out whether others can accept a certificate: before it is used, and not when connections fail already. A
 * self-signed one is not checked: others accept it if they have been given it.
 */
final class CertificateCheck {
    /** Extended key usages with which a server may be: its own, any, and two that are older than the standard. */
    private static final Set<String> SERVER_USES =
            Set.of(CertificateAuthority.FOR_SERVERS, "2.5.29.37.0", "2.16.840.1.113730.4.1", "1.3.6.1.4.1.311.10.3.3");

    /** Bits of the key usage (RFC 5280, section 4.2.1.3) of which TLS needs one: to sign, to encrypt keys, or to agree on them. */
    private static final List<Integer> TLS_BITS = List.of(0, 2, 4);

    private CertificateCheck() {}

    /**
     * For a listener of clients. Whose certificates they accept is not known here.
     *
     * @throws TlsException when none of them can accept it
     */
    static void forClients(KeyMaterial material) throws TlsException {
        X509Certificate own = material.ownCertificate();
        try {
            own.checkValidity();
            List<String> uses = own.getExtendedKeyUsage();
            boolean[] bits = own.getKeyUsage();
            if (isSelfSigned(own)) {
                return;
            } else if (uses != null && Collections.disjoint(uses, SERVER_USES)) {
                throw new CertificateException(TlsProblem.NOT_FOR_SERVERS);
            } else if (bits != null && TLS_BITS.stream().noneMatch(bit -> bits[bit])) {
                throw new CertificateException("its certificate is not for TLS (keyUsage)");
            }
        } catch (CertificateException e) {
            throw refused(material, e);
        }
    }

    /**
     * For members, which have the same authorities as this one, and connect to each other in both directions.
     *
     * @throws TlsException when they cannot accept it
     */
    static void forMembers(KeyMaterial material) throws TlsException {
        PemFile authorities = material.authorities();
        X509Certificate[] chain = material.ownChain();
        if (authorities == null || isSelfSigned(chain[0])) {
            return;
        }
        try {
            for (TrustManager manager : KeyMaterial.trustManagers(authorities)) {
                if (manager instanceof X509TrustManager others) {
                    others.checkServerTrusted(chain, "UNKNOWN"); // as in TLS 1.3
                    others.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
                }
            }
        } catch (CertificateException e) {
            throw refused(material, e);
        }
    }

    private static boolean isSelfSigned(X509Certificate certificate) {
        return certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
    }

    private static TlsException refused(KeyMaterial material, CertificateException e) {
        return new TlsException("others would refuse " + material.certificate() + ": " + TlsProblem.of(e), e);
    }
}
