package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterScriptCommandTest {
    @Test
    void when_oneConfigurationIsInvalid_then_theSettingsOfTheOthersArePrinted(@TempDir Path directory)
            throws IOException {
        Path invalid = Files.writeString(directory.resolve("node1.yaml"), "datadir: data\n");
        Path secure = Files.writeString(directory.resolve("node2.yaml"), """
                node_id: node2
                data_dir: /data/of 2
                members: [{id: node2, raft: "[::1]:7002", http: "[::1]:8002"}]
                http: {tls: {certificate: http.crt, key: http.key}}
                """);

        Run settings = trivet("cluster-script", "settings", invalid.toString(), secure.toString());

        settings.fails(2, "datadir: no such key");
        assertEquals(
                "<id=node2|<lock=/data/of 2/LOCK|<raft=[::1]:7002|<http=[::1]:8002|<url=https://[::1]:8002|",
                settings.out().replace("\0" + secure + ":", "<").replace('\0', '|'));
    }
}
