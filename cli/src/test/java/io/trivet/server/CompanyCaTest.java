package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code setup} and {@code certs} with a CA that OpenSSL has made. OpenSSL also plays the client, which trusts only the root. */
class CompanyCaTest {
    private static final String ANY = "keyUsage=keyCertSign";
    private static final String CONSTRAINED = "nameConstraints=critical,permitted;DNS:.corp.test";

    @TempDir
    private Path folder;

    @BeforeEach
    void requireOpenssl() {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "skipped: there is no openssl");
    }

    private void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), said);
    }

    /** Makes a root, a middle CA and the cluster's CA. The first and the last get an extension. */
    private void company(String ofRoot, String ofOwn) throws Exception {
        Files.createDirectories(folder.resolve("p/operator"));
        String ca = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 900 -subj /CN=";
        openssl(ca + "root -keyout root.key -out root.crt -addext " + ofRoot);
        openssl(ca + "middle -keyout middle.key -out middle.crt -CA root.crt -CAkey root.key");
        openssl(ca + "own -keyout p/operator/ca.key -out own.crt -CA middle.crt -CAkey middle.key -addext " + ofOwn);
        Files.writeString(folder.resolve("p/operator/ca.crt"), text("root.crt") + text("own.crt") + text("middle.crt"));
    }

    private String text(String file) throws Exception {
        return Files.readString(folder.resolve(file));
    }

    private Run run(String line) {
        return trivet(line.replace("DIR", folder.toString()).split(" ", -1));
    }

    private Run renew(String options) {
        return run("certs DIR/p/operator --config DIR/p/operator/trivet.yaml" + options);
    }

    private void assertAccepted(String file, String check) throws Exception {
        openssl("verify -CAfile root.crt -untrusted " + file + " " + check + " " + file);
    }

    @Test
    void when_theCaIsIntermediate_then_certificatesHaveItsChain_andMembersTrustOnlyIt() throws Exception {
        company(ANY, ANY);
        assertFalse(run("setup DIR/p a=10.0.0.1").succeeds().out().contains("new CA"));
        renew(" --client me").succeeds();
        assertAccepted("p/a/node.crt", "-purpose sslserver -verify_hostname localhost");
        assertAccepted("p/operator/a.crt", "-purpose sslserver -verify_ip 10.0.0.1");
        assertAccepted("p/operator/me.crt", "-purpose sslclient");
        assertEquals(text("own.crt"), text("p/a/ca.crt"));
        run("server --check --config DIR/p/a/trivet.yaml").succeeds();

        openssl("x509 -in p/operator/a.crt -out p/a/node.crt");
        Files.writeString(folder.resolve("p/a/node.key"), text("p/operator/a.key"));
        run("setup DIR/p a=10.0.0.1").fails(2, "root CA", "move it away");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {CONSTRAINED + "|" + ANY, ANY + "|" + CONSTRAINED})
    void when_aCaHasNameConstraints_then_localhostIsLeftOut(String ofRoot, String ofOwn) throws Exception {
        company(ofRoot, ofOwn);
        run("setup DIR/p a=a.corp.test b=10.0.0.2").succeeds();
        assertAccepted("p/a/node.crt", "-purpose sslserver -verify_hostname a.corp.test");
        assertAccepted("p/b/node.crt", "-purpose sslserver -verify_ip 10.0.0.2");
        run("server --check --config DIR/p/b/trivet.yaml").succeeds();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                CONSTRAINED + "|" + ANY + "| name constraints",
                ANY + "|" + CONSTRAINED + "| name constraints",
                ANY + "| extendedKeyUsage=clientAuth | extendedKeyUsage",
                ANY + "| keyUsage=digitalSignature | keyCertSign",
                "basicConstraints=critical,CA:true,pathlen:1 |" + ANY + "| pathLenConstraint"
            })
    void when_clientsWouldRefuseACertificate_then_nothingIsWritten(String ofRoot, String ofOwn, String reason)
            throws Exception {
        company(ofRoot, ofOwn);
        assertRefused(reason);
    }

    @Test
    void when_theRootIsMissing_then_nothingIsWritten() throws Exception {
        company(ANY, ANY);
        Files.writeString(folder.resolve("p/operator/ca.crt"), text("own.crt"));
        assertRefused("root CA");
    }

    private void assertRefused(String reason) throws Exception {
        Files.writeString(folder.resolve("members.yaml"), """
                members:
                  - {id: a, raft: "a.corp.test:1", http: "a.corp.test:2"}
                  - {id: b, raft: "b.other.test:1", http: "b.other.test:2"}
                """);
        run("setup DIR/p a=a.corp.test b=b.other.test").fails(2, reason);
        run("certs DIR/p/operator --config DIR/members.yaml").fails(2, reason);
        try (Stream<Path> tree = Files.walk(folder.resolve("p"))) {
            assertEquals(
                    List.of("ca.crt", "ca.key"),
                    tree.filter(Files::isRegularFile)
                            .map(file -> file.getFileName().toString())
                            .sorted()
                            .toList());
        }
    }

    @Test
    void when_furtherNamesAreGiven_then_allLaterCertificatesHaveThem() throws Exception {
        company(ANY, ANY);
        run("setup DIR/p a=10.0.0.1 --name https://kv.test").fails(2, "--name");
        assertFalse(Files.exists(folder.resolve("p/a")));
        run("setup DIR/p a=10.0.0.1 --name KV.test").succeeds();
        run("setup DIR/p a=10.0.0.1 --name other.test").fails(2, "another host than other.test");
        run("setup DIR/p b=10.0.0.2").succeeds();
        renew(" --name fd00::9").succeeds();
        for (String file : List.of("p/a/node.crt", "p/b/node.crt", "p/operator/a.crt")) {
            assertAccepted(file, "-verify_hostname kv.test");
        }
        run("certs DIR/new --config DIR/p/operator/trivet.yaml").succeeds();
        openssl("verify -CAfile new/ca.crt -verify_hostname kv.test -verify_ip fd00::9 new/b.crt");
    }
}
