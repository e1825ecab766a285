package io.trivet.server.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The certificate and key that identify one side of a connection, and the CAs that it trusts.
 *
 * @param certificate null, together with the key, when this side presents no certificate
 * @param authorities null for the JVM's trust store
 */
public record KeyMaterial(
        @Nullable PemFile certificate,
        @Nullable PemFile key,
        @Nullable PemFile authorities) {
    /** The JDK requires a password even for a key store in memory. */
    private static final char[] PASSWORD = {'-'};

    /**
     * Reads the files; {@link #context} checks whether they are usable.
     *
     * @param certificate with its intermediate certificates, in any order; may be the file of the key
     * @param authorities null for the JVM's trust store
     */
    public static KeyMaterial read(@Nullable Path certificate, @Nullable Path key, @Nullable Path authorities)
            throws TlsException {
        // The key is read first: one text with both may have been given in place of their files.
        PemFile secret = key == null ? null : PemFile.readSecret(key);
        return new KeyMaterial(readIfAny(certificate), secret, readIfAny(authorities));
    }

    private static @Nullable PemFile readIfAny(@Nullable Path path) throws TlsException {
        return path == null ? null : PemFile.read(path);
    }

    /** @throws TlsException when a file cannot be used, or the key is not that of the certificate */
    public SSLContext context() throws TlsException {
        KeyManager @Nullable [] keys = certificate == null || key == null ? null : keyManagers(certificate, key);
        TrustManager @Nullable [] trusted = authorities == null ? null : trustManagers(authorities);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trusted, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw unusable(e);
        }
    }

    /** Whether one of the authorities has issued the certificate, or an intermediate one in its file. */
    public boolean hasIssuer() throws TlsException {
        if (certificate == null || authorities == null) {
            return false;
        }
        List<X509Certificate> chain = certificate.certificates();
        return authorities.certificates().stream()
                .anyMatch(ca -> chain.stream().anyMatch(issued -> isIssuedBy(issued, ca)));
    }

    /** Whether a CA that the JVM trusts has issued a certificate. */
    static boolean hasPublicIssuer(X509Certificate certificate) {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return factory.getTrustManagers()[0] instanceof X509TrustManager jvm
                    && Stream.of(jvm.getAcceptedIssuers()).anyMatch(ca -> isIssuedBy(certificate, ca));
        } catch (GeneralSecurityException e) {
            return false; // a node needs no trust store
        }
    }

    static boolean isIssuedBy(X509Certificate certificate, X509Certificate ca) {
        if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static KeyManager[] keyManagers(PemFile certificate, PemFile key) throws TlsException {
        PrivateKey privateKey = key.privateKey();
        X509Certificate[] chain = chain(certificate, key, privateKey).toArray(X509Certificate[]::new);
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry("key", privateKey, PASSWORD, chain);
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, PASSWORD);
            return factory.getKeyManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    static TrustManager[] trustManagers(PemFile authorities) throws TlsException {
        List<X509Certificate> trusted = authorities.certificates();
        try {
            KeyStore store = emptyStore();
            for (int i = 0; i < trusted.size(); i++) {
                store.setCertificateEntry("ca" + i, trusted.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static TlsException unusable(Exception e) {
        return new TlsException("this JVM cannot use the certificates: " + e.getMessage(), e);
    }

    /** The certificate of the key, then the one of its issuer, and so on as far as the file has them. */
    private static List<X509Certificate> chain(PemFile certificate, PemFile key, PrivateKey privateKey)
            throws TlsException {
        List<X509Certificate> left = new ArrayList<>(certificate.certificates());
        List<X509Certificate> chain = new ArrayList<>();
        X509Certificate next = preferred(left.stream()
                        .filter(candidate -> fits(privateKey, candidate.getPublicKey()))
                        .toList())
                .orElseThrow(() -> new TlsException(
                        "the key in " + key + " is not that of the certificate in " + certificate, null));
        while (next != null) {
            chain.add(next);
            left.remove(next);
            X509Certificate last = next;
            List<X509Certificate> named = left.stream()
                    .filter(candidate -> candidate.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .toList();
            List<X509Certificate> signers = named.stream()
                    .filter(candidate -> isIssuedBy(last, candidate))
                    .toList();
            next = preferred(signers.isEmpty() ? named : signers).orElse(null);
        }
        return chain;
    }

    /** The first valid version of a certificate, or its renewal by the same issuer. Peers may not trust the issuer of another version. */
    private static Optional<X509Certificate> preferred(List<X509Certificate> versions) {
        Instant now = Instant.now();
        Optional<X500Principal> issuer = versions.stream()
                .filter(each -> !now.isBefore(each.getNotBefore().toInstant())
                        && !now.isAfter(each.getNotAfter().toInstant()))
                .map(X509Certificate::getIssuerX500Principal)
                .findFirst();
        return versions.stream()
                .filter(each ->
                        issuer.map(each.getIssuerX500Principal()::equals).orElse(true))
                .max(byValidity());
    }

    /** Orders the versions of a renewed certificate. The greatest is valid already, and lasts longest. */
    static Comparator<X509Certificate> byValidity() {
        Instant now = Instant.now();
        return Comparator.comparing((X509Certificate each) ->
                        !each.getNotBefore().toInstant().isAfter(now))
                .thenComparing(each -> each.getNotAfter().toInstant());
    }

    /** Whether two keys are a pair: the public key verifies what the private key signs. */
    static boolean fits(PrivateKey privateKey, PublicKey publicKey) {
        if (!privateKey.getAlgorithm().equals(publicKey.getAlgorithm())) {
            return false;
        }
        try {
            Signature signature = Signature.getInstance(signatureAlgorithm(privateKey));
            signature.initSign(privateKey);
            signature.update((byte) 1);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update((byte) 1);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    /**
     * The certificate of the key.
     *
     * @throws IllegalStateException when there is none
     */
    X509Certificate ownCertificate() throws TlsException {
        return ownChain()[0];
    }

    /**
     * The certificate of the key, followed by the issuers that the file has.
     *
     * @throws IllegalStateException when there is none
     */
    X509Certificate[] ownChain() throws TlsException {
        if (certificate == null || key == null) {
            throw new IllegalStateException("this side proves nothing");
        }
        return chain(certificate, key, key.privateKey()).toArray(X509Certificate[]::new);
    }
}
