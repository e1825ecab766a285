package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class AuthCommandTest {
    @Test
    void when_theRequirementIsClearedAndStored_then_statusShowsIt_andOnlyAClearedNodeOpens(@TempDir Path folder)
            throws Exception {
        String root = "--token-file=" + Files.writeString(folder.resolve("root"), "secret");
        try (TestNode node = TestNode.ready(folder.resolve("node"), "auth.root_token=secret")) {
            String at = "--endpoint=" + node.uri("");
            trivet("auth", "clear", at).fails(9, "a token is needed");
            trivet("auth", "require", at, root).succeeds("stored");
            trivet("status", at, root).succeeds("tokens: required; the cluster has stored that");

            trivet("auth", "clear", at, root).succeeds("cleared");
            trivet("status", at, root).succeeds("was cleared", "auth require");
            node.restartWith("auth.root_token=none");
            node.awaitReady();

            assertEquals(404, node.status("GET", "/v1/kv/k", ""));
            assertFalse(trivet("status", at).succeeds().out().contains("tokens:"));
            trivet("auth", "require", at, root).fails(9, "needs the root token");
        }
    }
}
