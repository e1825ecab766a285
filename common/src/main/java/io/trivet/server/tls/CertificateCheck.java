package io.trivet.server.tls;

import io.trivet.server.config.NodeConfig.Member;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.wildfly.security.asn1.DERDecoder;

/**
 * Checks whether peers can accept a certificate, before it is used and connections fail. TLS does not check a
 * self-signed one: peers accept it if they have been given it. Members also check each other with
 * {@link #requireMember}.
 */
final class CertificateCheck {
    /** The extended key usages that allow a server: serverAuth, any usage, and two that predate the standard. */
    private static final Set<String> SERVER_USES =
            Set.of(CertificateAuthority.FOR_SERVERS, "2.5.29.37.0", "2.16.840.1.113730.4.1", "1.3.6.1.4.1.311.10.3.3");

    /** Bits of the key usage (RFC 5280, section 4.2.1.3) of which TLS needs one: to sign, to encrypt keys, or to agree on them. */
    private static final List<Integer> TLS_BITS = List.of(0, 2, 4);

    private static final boolean[] KEY_CERT_SIGN = {false, false, false, false, false, true};
    private static final String NAME_CONSTRAINTS = "2.5.29.30";

    private CertificateCheck() {}

    /**
     * Checks the certificate of a listener for clients. Which CAs they trust is not known here.
     *
     * @throws CertificateException when no client can accept it
     */
    static void forClients(KeyMaterial material) throws TlsException, CertificateException {
        X509Certificate own = material.ownCertificate();
        own.checkValidity();
        boolean[] bits = own.getKeyUsage();
        if (isSelfSigned(own)) {
            return;
        } else if (!isForServers(own)) {
            throw new CertificateException(TlsProblem.NOT_FOR_SERVERS);
        } else if (bits != null && TLS_BITS.stream().noneMatch(bit -> bits[bit])) {
            throw new CertificateException("its certificate is not for TLS (keyUsage)");
        }
    }

    /**
     * Checks a server's chain as a client does that trusts only its root CA.
     *
     * @param authorities certificates among which that root is
     * @throws CertificateException when OpenSSL, Go or Java would refuse it
     */
    static void forClientsOfRoot(List<X509Certificate> chain, List<X509Certificate> authorities)
            throws CertificateException {
        List<X509Certificate> path = Stream.concat(
                        Stream.of(chain.getFirst()), chain.stream().skip(1).takeWhile(ca -> !isSelfSigned(ca)))
                .toList();
        X509Certificate root = authorities.stream()
                .filter(ca -> isSelfSigned(ca) && KeyMaterial.isIssuedBy(path.getLast(), ca))
                .max(KeyMaterial.byValidity())
                .orElseThrow(() -> new CertificateException("its chain leads to no root CA, for lack of "
                        + path.getLast().getIssuerX500Principal()));
        try {
            PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
            trust.setRevocationEnabled(false);
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), trust);
            requireLimitsOfRoot(root, path);
        } catch (GeneralSecurityException | IOException e) { // with a cause, TlsProblem would blame an unknown CA
            throw new CertificateException(e.getMessage());
        }
        // The JDK checks this only in the first certificate.
        for (X509Certificate each :
                Stream.concat(path.stream(), Stream.of(root)).toList()) {
            if (!isForServers(each)) {
                throw new CertificateException(
                        each.getSubjectX500Principal() + " is not for servers (extendedKeyUsage)");
            }
        }
    }

    /** The JDK takes only the name and key of a trusted CA. OpenSSL and Go also apply its extensions. */
    private static void requireLimitsOfRoot(X509Certificate root, List<X509Certificate> path)
            throws GeneralSecurityException, IOException {
        root.checkValidity();
        X509CertSelector signer = new X509CertSelector();
        signer.setKeyUsage(KEY_CERT_SIGN);
        signer.setBasicConstraints(root.getVersion() < 3 ? -1 : path.size() - 1);
        if (!signer.match(root)) {
            throw new CertificateException("the root CA may not sign this chain (keyUsage, or pathLenConstraint)");
        }
        byte[] constraints = root.getExtensionValue(NAME_CONSTRAINTS);
        X509CertSelector permitted = new X509CertSelector();
        permitted.setNameConstraints(constraints == null ? null : new DERDecoder(constraints).decodeOctetString());
        if (!permitted.match(path.getFirst())) {
            throw new CertificateException("the name constraints of the root CA forbid it");
        }
    }

    /**
     * Refuses a chain with an expired intermediate CA. An expired root passes, as the JDK accepts it, and others may have a newer one.
     */
    static void requireValidIntermediates(KeyMaterial material) throws TlsException, CertificateException {
        CertificateExpiry first = new NeededCertificates(material).own();
        if (first.role() == CertificateExpiry.Role.INTERMEDIATE && first.time().isBefore(Instant.now())) {
            throw new CertificateException(first.name() + " expired at " + first.time());
        }
    }

    /**
     * Checks the certificate of a member. Members trust the same CAs as this one, and connect to each other in both
     * directions.
     *
     * @throws CertificateException when they cannot accept it
     */
    static void forMembers(KeyMaterial material) throws TlsException, CertificateException {
        PemFile authorities = material.authorities();
        X509Certificate[] chain = material.ownChain();
        if (authorities == null || isSelfSigned(chain[0])) {
            return;
        }
        for (TrustManager manager : KeyMaterial.trustManagers(authorities)) {
            if (manager instanceof X509TrustManager others) {
                others.checkServerTrusted(chain, "UNKNOWN"); // as in TLS 1.3
                others.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            }
        }
    }

    /**
     * Distinguishes a member's certificate from the others that its CA has issued, such as those of clients.
     *
     * @param allowedNames empty when any name is allowed
     * @throws CertificateException when it is not a member's
     */
    static void requireMember(X509Certificate certificate, List<String> allowedNames) throws CertificateException {
        CertificateNames which = CertificateNames.of(certificate);
        if (!isForServers(certificate)) {
            throw new CertificateException(which + " lacks serverAuth (extendedKeyUsage), which a member needs");
        } else if (!allowedNames.isEmpty() && allowedNames.stream().noneMatch(which::has)) {
            throw new CertificateException(which + " has none of the names in raft.tls.allowed_names");
        }
    }

    /**
     * Checks a node's own certificate against the members in its configuration.
     *
     * @param members empty when it need not name one
     */
    static void requireNameOfMember(X509Certificate certificate, List<Member> members) throws CertificateException {
        CertificateNames names = CertificateNames.of(certificate);
        if (!members.isEmpty() && members.stream().noneMatch(member -> names.identifies(member.id(), member.raft()))) {
            throw new CertificateException(names.notOfMember()
                    + "; list the names of the members' certificates there on every node, or issue new ones");
        }
    }

    /** Without the extension, a certificate is for every use (RFC 5280, section 4.2.1.12). */
    private static boolean isForServers(X509Certificate certificate) throws CertificateException {
        List<String> uses = certificate.getExtendedKeyUsage();
        return uses == null || !Collections.disjoint(uses, SERVER_USES);
    }

    static boolean isSelfSigned(X509Certificate certificate) {
        return certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
    }
}
