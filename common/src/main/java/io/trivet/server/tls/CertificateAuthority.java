package io.trivet.server.tls;

import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.wildfly.security.asn1.DERDecoder;
import org.wildfly.security.x500.GeneralName;
import org.wildfly.security.x500.cert.AuthorityKeyIdentifierExtension;
import org.wildfly.security.x500.cert.BasicConstraintsExtension;
import org.wildfly.security.x500.cert.ExtendedKeyUsageExtension;
import org.wildfly.security.x500.cert.KeyUsage;
import org.wildfly.security.x500.cert.KeyUsageExtension;
import org.wildfly.security.x500.cert.SubjectAlternativeNamesExtension;
import org.wildfly.security.x500.cert.SubjectKeyIdentifierExtension;
import org.wildfly.security.x500.cert.X509CertificateBuilder;

/**
 * Issues the certificates of a cluster, for operators who have no CA of their own. It generates keys on the curve
 * P-256.
 */
public final class CertificateAuthority {
    /** How long a cluster's CA is valid. */
    public static final Duration VALIDITY = Duration.ofDays(3650);

    /** How long certificates are valid by default: the most that some clients accept. */
    public static final int DEFAULT_DAYS = 825;

    private static final List<String> THIS_MACHINE = List.of("localhost", "127.0.0.1", "::1");
    static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
    static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";

    private static final String SUBJECT_KEY_ID = "2.5.29.14";

    /** Certificates are backdated, so that a peer whose clock is slightly behind still accepts a new one. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;
    private static final int KEY_ID_BYTES = 20;

    private final Credential own;
    private final Instant expiry;

    /** All certificates in the CA's file. */
    private final List<X509Certificate> known;

    /**
     * A certificate and its key.
     *
     * @param chain the certificate, followed by its issuers
     */
    public record Credential(List<X509Certificate> chain, PrivateKey key) {
        public X509Certificate certificate() {
            return chain.getFirst();
        }

        /** Writes the chain to one file, and the key to another that only its owner may read. */
        public void write(Path certificateFile, Path keyFile) throws TlsException {
            PemWriter.writeCertificates(certificateFile, chain);
            PemWriter.writeKey(keyFile, key);
        }
    }

    private CertificateAuthority(Credential own, Instant expiry, List<X509Certificate> known) {
        this.own = own;
        this.expiry = expiry;
        this.known = known;
    }

    /** Creates a cluster's CA. It has another name than its predecessor, as grpc-java trusts only one CA of each name. */
    public static CertificateAuthority createForCluster() {
        return create("Trivet CA " + HexFormat.of().toHexDigits(new SecureRandom().nextInt()), VALIDITY);
    }

    /** Creates a self-signed CA. */
    public static CertificateAuthority create(String name, Duration valid) {
        try {
            KeyPair keys = newKeys();
            X500Principal subject = new X500Principal("CN=" + name);
            X509Certificate certificate = certificate(subject, keys.getPublic(), valid, Instant.MAX)
                    .setIssuerDn(subject)
                    .setSigningKey(keys.getPrivate())
                    .addExtension(new BasicConstraintsExtension(true, true, 0))
                    .addExtension(new KeyUsageExtension(true, KeyUsage.keyCertSign, KeyUsage.cRLSign))
                    .build();
            return new CertificateAuthority(
                    new Credential(List.of(certificate), keys.getPrivate()),
                    certificate.getNotAfter().toInstant(),
                    List.of(certificate));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot make certificates", e);
        }
    }

    /** Reads a CA from files that this class or another program has written. It must not have expired. */
    public static CertificateAuthority read(Path certificateFile, Path keyFile) throws TlsException {
        PemFile file = PemFile.read(certificateFile);
        List<X509Certificate> all = file.certificates();
        PemFile secret = PemFile.readSecret(keyFile);
        PrivateKey key = secret.privateKey();
        if (all.stream().noneMatch(each -> KeyMaterial.fits(key, each.getPublicKey()))) {
            throw new TlsException(keyFile + " is not the key of " + certificateFile, null);
        }
        List<X509Certificate> chain = List.of(new KeyMaterial(file, secret, null).ownChain());
        X509Certificate certificate = chain.getFirst();
        if (certificate.getVersion() >= 3 && certificate.getBasicConstraints() < 0) {
            throw new TlsException(certificateFile + " is not the certificate of a CA", null);
        } else if (!List.of("RSA", "EC").contains(key.getAlgorithm())) {
            throw new TlsException(
                    keyFile + " is a key for " + key.getAlgorithm() + ", and only RSA and EC keys can sign here", null);
        }
        CertificateExpiry first = NeededCertificates.ofAuthority(certificate, file);
        if (first.time().isBefore(Instant.now())) {
            throw new TlsException(first.name() + " expired at " + first.time() + "; " + replacementAdvice(), null);
        }
        return new CertificateAuthority(new Credential(chain, key), first.time(), all);
    }

    /** The advice for a CA that expires. */
    public static String replacementAdvice() {
        return "create another CA by naming a new directory, and switch to it as in " + Installation.file("docs/tls.md")
                + "#replace-a-ca";
    }

    /** When this authority or one of its issuers expires. No certificate that it issues lasts longer. */
    public Instant expiry() {
        return expiry;
    }

    /** The authority's own certificate and key. */
    public Credential own() {
        return own;
    }

    /**
     * The CAs for {@code raft.tls.ca}, in PEM: those in this authority's file, but for its issuers. With a company's root, a certificate from
     * any of its other CAs could be a member's.
     */
    public String trustedByMembers() throws TlsException {
        return PemWriter.text(known.stream()
                .filter(ca -> ca.getPublicKey().equals(own.certificate().getPublicKey())
                        || own.chain.stream().noneMatch(issued -> KeyMaterial.isIssuedBy(issued, ca)))
                .toList());
    }

    /**
     * Issues a certificate for a server that is a client too.
     *
     * @param name its common name
     * @param hosts names and IP addresses at which others reach it
     */
    public Credential issue(String name, Collection<String> hosts, Duration valid) {
        return issue(name, hosts, valid, List.of(FOR_SERVERS, FOR_CLIENTS));
    }

    /**
     * Issues a member's certificate, which is valid for its hosts. It also names loopback, and has the ID as its common name, unless a
     * CA's name constraints forbid that.
     *
     * @param names further hosts at which clients reach it
     * @throws TlsException when clients that trust the root CA would refuse it
     */
    public Credential issueForMember(Member member, Collection<String> names, Duration valid) throws TlsException {
        List<String> hosts = Stream.concat(
                        Stream.of(member.http().host(), member.raft().host()), names.stream())
                .distinct()
                .toList();
        try {
            return verified(issue(
                    member.id(),
                    Stream.concat(hosts.stream(), THIS_MACHINE.stream())
                            .distinct()
                            .toList(),
                    valid));
        } catch (CertificateException withLoopback) {
            try { // the JDK applies the constraints to a common name that could be a host
                return verified(issue("member " + member.id(), hosts, valid));
            } catch (CertificateException e) {
                throw new TlsException(
                        "clients would refuse a certificate for " + member.id() + " at " + String.join(", ", hosts)
                                + ": " + e.getMessage() + "; see " + Installation.file("docs/tls.md")
                                + "#use-your-own-ca",
                        e);
            }
        }
    }

    private Credential verified(Credential credential) throws CertificateException {
        CertificateCheck.forClientsOfRoot(credential.chain, known);
        return credential;
    }

    /** Issues a certificate for a client. Members refuse it on the Raft port. */
    public Credential issueForClient(String name, Duration valid) {
        return issue(name, List.of(), valid, List.of(FOR_CLIENTS));
    }

    /** @param uses object identifiers for the extended key usage; none for a certificate without that extension */
    Credential issue(String name, Collection<String> hosts, Duration valid, List<String> uses) {
        try {
            KeyPair keys = newKeys();
            List<GeneralName> names =
                    hosts.stream().map(CertificateAuthority::generalName).toList();
            X509CertificateBuilder certificate = certificate(
                            new X500Principal("CN=" + name), keys.getPublic(), valid, expiry)
                    .setIssuerDn(own.certificate().getSubjectX500Principal())
                    .setSigningKey(own.key)
                    .setSignatureAlgorithmName(KeyMaterial.signatureAlgorithm(own.key))
                    .addExtension(new AuthorityKeyIdentifierExtension(ownKeyId(), null, null))
                    .addExtension(new KeyUsageExtension(true, KeyUsage.digitalSignature));
            if (!uses.isEmpty()) {
                certificate.addExtension(new ExtendedKeyUsageExtension(false, uses));
            }
            if (!names.isEmpty()) {
                certificate.addExtension(new SubjectAlternativeNamesExtension(false, names));
            }
            // Peers have the root.
            Stream<X509Certificate> intermediates =
                    own.chain.stream().takeWhile(ca -> !CertificateCheck.isSelfSigned(ca));
            return new Credential(
                    Stream.concat(Stream.of(certificate.build()), intermediates).toList(), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot make certificates", e);
        }
    }

    /**
     * The CA's key identifier, from its certificate if that has one. Programs compute it differently, and OpenSSL finds
     * an issuer by it.
     */
    private byte[] ownKeyId() throws GeneralSecurityException {
        byte[] extension = own.certificate().getExtensionValue(SUBJECT_KEY_ID);
        return extension == null
                ? keyId(own.certificate().getPublicKey())
                : new DERDecoder(new DERDecoder(extension).decodeOctetString()).decodeOctetString();
    }

    private static GeneralName generalName(String host) {
        return Address.isLiteral(host) ? new GeneralName.IPAddress(host) : new GeneralName.DNSName(host);
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X509CertificateBuilder certificate(
            X500Principal subject, PublicKey key, Duration valid, Instant latest) throws GeneralSecurityException {
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS);
        ZonedDateTime wanted = now.plus(valid);
        return new X509CertificateBuilder()
                .setSubjectDn(subject)
                .setPublicKey(key)
                .setSerialNumber(new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1))
                .setNotValidBefore(now.minus(BACKDATED))
                .setNotValidAfter(wanted.toInstant().isAfter(latest) ? latest.atZone(ZoneOffset.UTC) : wanted)
                .setSignatureAlgorithmName("SHA256withECDSA")
                .addExtension(new SubjectKeyIdentifierExtension(keyId(key)));
    }

    /** Computes a key identifier by RFC 7093, section 2, method 4. */
    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_ID_BYTES);
    }
}
