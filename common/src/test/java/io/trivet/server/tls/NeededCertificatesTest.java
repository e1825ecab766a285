package io.trivet.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.wildfly.security.x500.cert.BasicConstraintsExtension;
import org.wildfly.security.x500.cert.X509CertificateBuilder;

/** Certificates are written as {@code subject/issuer/days left}. A digit in a name stands for another key with the same name. */
class NeededCertificatesTest {
    private final ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS);
    private final Map<String, KeyPair> keys = new HashMap<>();

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            only a leaf            | node/ca/9                        |                              | leaf node 9
            self-signed            | node/node/9                      | node/node/9                  | leaf node 9
            the leaf               | node/ca/9                        | ca/ca/20                     | leaf node 9
            the CA                 | node/ca/9                        | ca/ca/5 other/other/50       | ca ca 5
            a tie                  | node/ca/9                        | ca/ca/9                      | ca ca 9
            an intermediate        | mid/ca/5 node/mid/9              | ca/ca/20                     | intermediate mid 5
            a root in the chain    | node/mid/9 mid/ca/9 ca/ca/5      |                              | ca ca 5
            a trusted intermediate | node/mid/9                       | mid/ca/20 ca/ca/5            | ca ca 5
            the CA of peers        | node/ca/9                        | other/other/5 old/old/-1     | trusted_ca other 5
            an unused CA           | node/ca/9 old/old/-1             | old/old/-1 ca/ca/20          | leaf node 9
            an expired namesake    | node/ca/9                        | ca2/ca2/-1 ca/ca/20          | leaf node 9
            a newer namesake       | node/ca/9                        | ca2/ca2/20 ca/ca/5           | ca ca 5
            a renewed CA           | node/ca/9 ca/ca/-1               | ca/ca/-1 ca/ca/20            | leaf node 9
            a renewed intermediate | node/mid/9 mid/ca/-1 mid/ca/20   | ca/ca/20                     | leaf node 9
            a renewed leaf         | node/ca/-1 node/ca/9             | ca/ca/20                     | leaf node 9
            an old cross-signature | node/ca/9 ca/old/-1              | ca/ca/20 old/old/-1          | leaf node 9
            mutual signatures      | node/ca/9                        | ca/other/20 other/ca/20      | leaf node 9
            """)
    void when_filesHaveSeveralCertificates_then_theFirstNeededOneCounts(
            String setup, String chain, String trusted, String expected) throws Exception {
        assertEquals(expected, first(needed(chain, trusted)), setup);
    }

    @Test
    void when_aPeerDependsOnATrustedAuthority_then_thatCountsUntilItIsRenewedOrRemoved() throws Exception {
        NeededCertificates needed = needed("node/ca/9", "ca/ca/20 old/old/5");
        needed.addPeer(List.of(certificate("peer/ca/1")));
        needed.addPeer(List.of(certificate("peer/old/4")));
        assertEquals("leaf node 9", first(needed));
        needed.addPeer(List.of(certificate("peer/mid/5"), certificate("mid/old/5")));
        assertEquals("trusted_ca old 5", first(needed));

        assertEquals("trusted_ca old 5", afterReload(needed, "ca/ca/30 old/old/5"));
        assertEquals("leaf node 9", afterReload(needed, "ca/ca/20 old/old/5 old/old/20"));
        assertEquals("leaf node 9", afterReload(needed, "ca/ca/20"));
    }

    @Test
    void when_anIntermediateHasExpired_then_theCheckFailsAndNamesIt() throws Exception {
        NodeConfig.Tls config = write("node/mid/9 mid/ca/-1", "ca/ca/20");
        for (String section : List.of("http.tls", "raft.tls")) {
            String message = assertThrows(TlsException.class, () -> TlsFiles.check(section, config))
                    .getMessage();
            assertTrue(
                    message.contains("the intermediate CA CN=mid in " + config.certificate() + " expired at"), message);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "node/mid/9 mid/ca/20 mid/other/50",
        "node/ca/9 node/other/50",
        "node/mid/9 mid/old/-1 mid/ca/20",
        "node/mid/9 mid2/ca/50 mid/ca/20"
    })
    void when_aCertificateHasSeveralIssuers_then_theFirstValidChainIsSent(String chain) throws Exception {
        assertEquals(
                now.plusDays(9).toInstant(),
                TlsFiles.check("raft.tls", write(chain, "ca/ca/20")).expiry());
    }

    @Test
    void when_anAuthorityWasRenewed_then_itIssuesUntilItsRootExpires() throws Exception {
        NodeConfig.Tls files = write("node/ca/-1 node/ca/9 ca/ca/5", null);
        X509Certificate issued = CertificateAuthority.read(files.certificate(), files.key())
                .issueForClient("me", Duration.ofDays(7))
                .certificate();
        assertEquals(now.plusDays(5).toInstant(), issued.getNotAfter().toInstant());
    }

    private String afterReload(NeededCertificates former, String trusted) throws Exception {
        NeededCertificates next = needed("node/ca/9", trusted);
        next.addPeersOf(former);
        return first(next);
    }

    private String first(NeededCertificates needed) {
        CertificateExpiry first = needed.first();
        return first.role().name().toLowerCase(Locale.ROOT) + " " + CommonName.of(first.certificate()) + " "
                + Duration.between(now.toInstant(), first.time()).toDays();
    }

    private NeededCertificates needed(String chain, String trusted) throws Exception {
        NodeConfig.Tls files = write(chain, trusted);
        KeyMaterial material = KeyMaterial.read(files.certificate(), files.key(), files.authorities());
        material.context();
        return new NeededCertificates(material);
    }

    private NodeConfig.Tls write(String chain, String trusted) throws Exception {
        Path key = folder.resolve("node.key");
        PemWriter.writeKey(key, keys("node").getPrivate());
        return new NodeConfig.Tls(
                bundle("node.crt", chain),
                key,
                trusted == null ? null : bundle("ca.crt", trusted),
                false,
                List.of(),
                List.of());
    }

    private Path bundle(String name, String certificates) throws Exception {
        Path file = folder.resolve(name);
        StringBuilder all = new StringBuilder();
        for (String each : certificates.split(" ", -1)) {
            PemWriter.writeCertificates(file, List.of(certificate(each)));
            all.append(Files.readString(file));
        }
        return Files.writeString(file, all);
    }

    private X509Certificate certificate(String text) throws Exception {
        String[] parts = text.split("/", -1);
        return new X509CertificateBuilder()
                .setSubjectDn(name(parts[0]))
                .setPublicKey(keys(parts[0]).getPublic())
                .setIssuerDn(name(parts[1]))
                .setSigningKey(keys(parts[1]).getPrivate())
                .setSignatureAlgorithmName("SHA256withECDSA")
                .setNotValidBefore(now.minusDays(100))
                .setNotValidAfter(now.plusDays(Long.parseLong(parts[2])))
                .addExtension(new BasicConstraintsExtension(true, true, -1))
                .build();
    }

    private static X500Principal name(String owner) {
        return new X500Principal("CN=" + owner.replaceAll("[0-9]", ""));
    }

    private KeyPair keys(String owner) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return keys.computeIfAbsent(owner, absent -> generator.generateKeyPair());
    }
}
