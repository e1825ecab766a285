package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.statemachine.disk.Disk;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore revives no token unless the operator asks for that. */
@Tag("gate")
class RestoredTokensTest {
    private static final String WITH_ROOT = "auth.root_token=secret";
    private static final String[] ROOT = {"Authorization", "Bearer secret"};

    private TestNode node;
    private Path file;
    private String[] billing;

    @BeforeEach
    void save(@TempDir Path directory) throws Exception {
        node = TestNode.settled(directory.resolve("node"), WITH_ROOT);
        file = directory.resolve("saved");
        node.send("PUT", "/v1/kv/k", "saved", ROOT);
        String wanted = "{\"name\":\"billing\",\"allow\":[{\"access\":\"read\",\"prefix\":\"\"}]}";
        String created = node.send("POST", "/v1/auth/tokens", wanted, ROOT).body();
        billing = new String[] {
            "Authorization",
            "Bearer " + new ObjectMapper().readTree(created).required("token").asText()
        };
        node.send("POST", "/v3/auth/user/add", "{\"name\":\"ann\\u001b\",\"options\":{\"no_password\":true}}", ROOT);
        Path root = Files.writeString(directory.resolve("root"), "secret");
        trivet("snapshot", "save", file.toString(), "--endpoint=" + node.uri(""), "--token-file=" + root)
                .succeeds();
        node.close();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void when_noChoiceIsGiven_then_tokensAndUsersAreListedAndNothingChanges() throws Exception {
        Path data = node.config().dataDir();
        List<Path> before = Disk.list(Disk.parent(data));
        String identity = Files.readString(data.resolve("node.json"));

        restore().fails(2, "\"billing\"; access: read all keys", "user \"ann\\x1b\"", "--tokens keep", "--tokens drop");
        restore("--tokens=all").fails(2, "--tokens");

        assertEquals(before, Disk.list(Disk.parent(data)));
        assertEquals(identity, Files.readString(data.resolve("node.json")));
    }

    @ParameterizedTest
    @CsvSource({"--tokens=keep, 200", "--tokens=drop, 401"})
    void when_aChoiceIsGiven_then_itDecidesWhetherTheTokenWorks(String choice, int status) throws Exception {
        Run restored = restore(choice, "--set=" + WITH_ROOT).succeeds();
        node.start();
        node.awaitReady();

        assertFalse(restored.err().contains("warning"), restored.err());
        assertEquals(status, node.status("GET", "/v1/kv/k", "", billing));
        assertEquals(200, node.status("GET", "/v1/kv/k", "", ROOT));
    }

    @ParameterizedTest
    @CsvSource({"keep, 200, only the backup's tokens work", "drop, 401, To enter it"})
    void when_theNodeHasNoRootToken_then_itIsClosed_andSaysHowToGetIn(String choice, int status, String warning)
            throws Exception {
        restore("--tokens=" + choice, "--set=auth.root_token=none").expect(0, warning, "set auth.root_token_file");
        node.restartWith("auth.root_token=none");
        node.awaitReady();

        HttpResponse<String> refused = node.send("GET", "/v1/kv/k", "");
        assertEquals(401, refused.statusCode());
        assertTrue(refused.body().contains("set auth.root_token_file"), refused.body());
        assertEquals(status, node.status("GET", "/v1/kv/k", "", billing));

        node.restartWith("auth.root_token=another");
        node.awaitReady();
        assertEquals(200, node.status("GET", "/v1/kv/k", "", "Authorization", "Bearer another"));
    }

    private Run restore(String... options) {
        Stream<String> command = Stream.of("restore", file.toString(), "--config=" + node.configFile(), "--move-aside");
        return trivet(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }
}
