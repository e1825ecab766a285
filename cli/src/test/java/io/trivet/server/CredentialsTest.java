package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import io.trivet.server.cli.Main;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A slip on the command line neither changes who the user is, nor gives a secret away. */
class CredentialsTest {
    private static final String SECRET = "c0ffee5ec4e7";

    @TempDir
    private Path folder;

    private Run run(String line) {
        return trivet(line.replace("SECRET", SECRET)
                .replace("DIR", folder.toString())
                .replace("NODE", "--endpoint=127.0.0.1:1")
                .split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "get k NODE --token-file=,                          --token-file",
        "get k NODE --ca=,                                  --ca",
        "get k NODE --cert= --key=,                         --cert",
        "status --config=,                                  --config",
        "import DIR/none NODE --prefix=,                    --prefix",
        "migrate NODE --from=127.0.0.1:1 --from-user=,      --from-user",
        "archive list DIR --s3-endpoint=,                   --s3-endpoint",
        "apply  shop/ NODE,                                 DIR"
    })
    void when_anOptionOrPathIsEmpty_then_itIsRefused(String line, String name) {
        run(line).fails(2, name + " is empty");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get k NODE --token-file SECRET",
                "get k NODE --token-file=a/SECRET==",
                "get k NODE --cert SECRET --key SECRET",
                "get k NODE --token SECRET",
                "get k NODE --token=SECRET",
                "get k NODE -tSECRET",
                "get NODE --token=SECRET",
                "get k NODE --ca --token-file=SECRET",
                "get k --endpoint https://root:SECRET@127.0.0.1:1",
                "--token SECRET get k",
                "quota remove NODE --token SECRET",
                "put k NODE my SECRET",
                "put k NODE -SECRET",
                "migrate NODE --from=127.0.0.1:1 --from-user=root --from-password-file=SECRET",
                "migrate NODE --from=root:SECRET@127.0.0.1:1",
                "archive verify DIR --identity SECRET",
                "server --check --set auth.root_token SECRET",
                "server --check --set http.tls.certificate=DIR/empty --set http.tls.key=SECRET"
            })
    void when_aSecretIsInTheWrongPlace_then_itIsNotPrinted(String line) throws Exception {
        Files.createFile(folder.resolve("empty"));
        String printed = run(line).fails(2).all();
        assertFalse(printed.contains(SECRET), printed);
    }

    @Test
    void when_aKeyIsTooLongForAFilesName_then_itIsNotPrinted() throws Exception {
        Files.createFile(folder.resolve("empty"));
        String printed = run("get k NODE --cert DIR/empty --key " + "SECRET".repeat(30))
                .fails(2)
                .all();
        assertFalse(printed.contains(SECRET), printed);
    }

    @Test
    void when_theConfigurationHasASecretForItsFile_then_theSupportBundleDoesNot() throws Exception {
        Files.writeString(folder.resolve("node.yaml"), """
                data_dir: $CONFIG_DIR/data
                http: {listen: "127.0.0.1:1"}
                auth: {root_token_file: %s}
                """.formatted(SECRET));
        run("debug DIR/bundle.zip --config DIR/node.yaml --log DIR/none").succeeds();
        try (ZipFile zip = new ZipFile(folder.resolve("bundle.zip").toFile())) {
            for (var entry : zip.stream().toList()) {
                String text = new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
                assertFalse(text.contains(SECRET), text);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k v", "status", "snapshot save DIR/backup", "put k v --config DIR/template.yaml"})
    void when_noNodeIsNamed_then_noneIsTried(String line) throws Exception {
        Files.writeString(folder.resolve("template.yaml"), "data_dir: /var/lib/trivet");
        run(line).fails(2, "--endpoint");
    }

    @Test
    @Tag("gate")
    void when_theEnvironmentHasAToken_evenAnEmptyOne_then_theRootTokenIsNotSent() throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            received.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        node.start();
        try {
            Files.writeString(folder.resolve("root-token"), "root");
            Files.writeString(folder.resolve("trivet.yaml"), """
                    members: [{id: a, raft: "127.0.0.1:1", http: "127.0.0.1:%s"}]
                    auth: {root_token_file: $CONFIG_DIR/root-token}
                    """.formatted(
                            node.getAddress().getPort()));
            assertEquals(
                    List.of(9, 2), List.of(get(Map.of("TRIVET_TOKEN", "own")), get(Map.of("TRIVET_TOKEN_FILE", ""))));
            assertEquals(List.of("Bearer own"), received);
        } finally {
            node.stop(0);
        }
    }

    private int get(Map<String, String> variables) throws Exception {
        String java = ProcessHandle.current().info().command().orElseThrow();
        ProcessBuilder get = new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Main.class.getName(), "get", "k");
        get.environment().putAll(variables);
        get.environment().put("TRIVET_CONFIG", folder.resolve("trivet.yaml").toString());
        return get.start().waitFor();
    }
}
