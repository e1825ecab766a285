package io.trivet.server.tls;

import io.trivet.server.tls.CertificateExpiry.Role;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the earliest expiry among the certificates that a listener's connections need. Files often hold others too, so only these count:
 *
 * <ol>
 *   <li>The listener's own certificate and its issuers. Of several versions of an issuer, the one that lasts longest.
 *   <li>The trusted CA that lasts longest, as no peer has a valid CA after it.
 *   <li>A trusted CA with which a peer has connected, unless that peer must renew its own certificate earlier anyway.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class NeededCertificates {
    private final List<CertificateExpiry> trusted;
    private final CertificateExpiry own;

    /** For each trusted CA that peers need, the chain of one of them. */
    private final Map<CertificateExpiry, List<X509Certificate>> peers = new LinkedHashMap<>();

    private CertificateExpiry first;

    NeededCertificates(KeyMaterial material) throws TlsException {
        PemFile file = Objects.requireNonNull(material.certificate());
        List<X509Certificate> chain = withoutPublicRoot(List.of(material.ownChain()));
        List<CertificateExpiry> sent = chain.stream()
                .skip(1)
                .map(issuer -> new CertificateExpiry(isRoot(issuer) ? Role.CA : Role.INTERMEDIATE, issuer, file.path()))
                .toList();
        own = withIssuers(
                new CertificateExpiry(Role.LEAF, chain.get(0), file.path()),
                all(Role.CA, material.authorities()),
                sent);
        trusted = all(Role.TRUSTED_CA, material.authorities());
        first = longest(trusted.stream(), trusted, List.of()).map(own::earlier).orElse(own);
    }

    /** The earliest expiry of a CA and of those of its issuers that are in the same file. */
    static CertificateExpiry ofAuthority(X509Certificate authority, PemFile file) throws TlsException {
        return withIssuers(new CertificateExpiry(Role.CA, authority, file.path()), all(Role.CA, file), List.of());
    }

    /** The earliest expiry in the listener's own chain. */
    CertificateExpiry own() {
        return own;
    }

    CertificateExpiry first() {
        return first;
    }

    /** Records a peer that was accepted with this chain. */
    void addPeer(List<X509Certificate> chain) {
        Stream<CertificateExpiry> anchors = trusted.stream()
                .filter(ca -> chain.contains(ca.certificate())
                        || chain.stream().anyMatch(issued -> KeyMaterial.isIssuedBy(issued, ca.certificate())));
        longest(anchors, trusted, List.of())
                .filter(ca -> !chain.get(0).getNotAfter().toInstant().isBefore(ca.time()))
                .ifPresent(ca -> {
                    peers.put(ca, chain);
                    first = first.earlier(ca);
                });
    }

    /** Takes over the peers that had connected before the files changed. */
    void addPeersOf(NeededCertificates former) {
        former.peers.values().forEach(this::addPeer);
    }

    private static List<CertificateExpiry> all(Role role, @Nullable PemFile file) throws TlsException {
        return file == null
                ? List.of()
                : file.certificates().stream()
                        .map(each -> new CertificateExpiry(role, each, file.path()))
                        .toList();
    }

    /** Public CAs append a cross-signed copy of their root for old clients. Others have the root itself, and ignore the copy's expiry. */
    private static List<X509Certificate> withoutPublicRoot(List<X509Certificate> chain) {
        for (int length = 2; length < chain.size(); length++) {
            if (KeyMaterial.hasPublicIssuer(chain.get(length - 1))) {
                return chain.subList(0, length);
            }
        }
        return chain;
    }

    /**
     * Follows a certificate's issuers to its root, and prefers trusted ones to those that are sent, as peers do. For a tie it returns the
     * issuer, which has to be replaced first.
     */
    private static CertificateExpiry withIssuers(
            CertificateExpiry issued, List<CertificateExpiry> trusted, List<CertificateExpiry> sent) {
        if (isRoot(issued.certificate())) {
            return issued;
        }
        // CAs may have signed each other.
        List<CertificateExpiry> otherTrusted = without(issued, trusted);
        List<CertificateExpiry> otherSent = without(issued, sent);
        return longest(issuers(issued, otherTrusted), otherTrusted, List.of())
                .or(() -> longest(issuers(issued, otherSent), otherTrusted, otherSent))
                .map(issuer -> issuer.earlier(issued))
                .orElse(issued);
    }

    private static Optional<CertificateExpiry> longest(
            Stream<CertificateExpiry> choices, List<CertificateExpiry> trusted, List<CertificateExpiry> sent) {
        return choices.map(choice -> withIssuers(choice, trusted, sent))
                .max(Comparator.comparing(CertificateExpiry::time));
    }

    private static Stream<CertificateExpiry> issuers(CertificateExpiry issued, List<CertificateExpiry> among) {
        return among.stream().filter(issuer -> KeyMaterial.isIssuedBy(issued.certificate(), issuer.certificate()));
    }

    private static List<CertificateExpiry> without(CertificateExpiry one, List<CertificateExpiry> all) {
        return all.stream().filter(other -> !other.equals(one)).toList();
    }

    private static boolean isRoot(X509Certificate certificate) {
        return KeyMaterial.isIssuedBy(certificate, certificate);
    }
}
