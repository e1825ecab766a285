package io.trivet.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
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
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();

        int code = Main.run(
                new PrintWriter(out),
                new PrintWriter(err),
                "cluster-script",
                "settings",
                invalid.toString(),
                secure.toString());

        assertEquals(2, code);
        assertTrue(err.toString().contains("datadir: no such key"), err::toString);
        assertEquals(
                "<id=node2|<lock=/data/of 2/LOCK|<raft=[::1]:7002|<http=[::1]:8002|<url=https://[::1]:8002|",
                out.toString().replace("\0" + secure + ":", "<").replace('\0', '|'));
    }
}
