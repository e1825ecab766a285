package io.trivet.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.config.ConfigLoader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReachableCheckTest {
    @TempDir
    private Path folder;

    @Test
    void when_ownNameIsALoopbackAddressAndTheOthersAreElsewhere_then_thatIsSaid() throws Exception {
        assertEquals(
                "other machines cannot reach n1 at n1:7001 (127.0.1.1), and n3 is at n3:7001 (10.0.0.3): set raft.listen to"
                        + " 0.0.0.0:7001, and http.listen likewise, or give this machine's name its real address in"
                        + " /etc/hosts",
                warning(Map.of("n1", "127.0.1.1", "n3", "10.0.0.3")));
    }

    @Test
    void when_othersCanReachThisNodeOrAreHereToo_then_nothingIsSaid() throws Exception {
        assertNull(warning(Map.of("n1", "10.0.0.1", "n2", "10.0.0.2")));
        assertNull(warning(Map.of("n1", "127.0.1.1", "n2", "127.0.0.1")));
        assertNull(warning(Map.of()));
        assertNull(warning(Map.of("n1", "127.0.1.1", "n2", "10.0.0.2"), "raft.listen=0.0.0.0:7001"));
    }

    private String warning(Map<String, String> hosts, String... overrides) throws Exception {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, """
                node_id: n1
                members:
                  - {id: n1, raft: "n1:7001", http: "n1:8001"}
                  - {id: n2, raft: "n2:7001", http: "n2:8001"}
                  - {id: n3, raft: "n3:7001", http: "n3:8001"}
                """);
        return new ReachableCheck(
                        ConfigLoader.load(file, List.of(overrides)),
                        host -> hosts.containsKey(host) ? address(hosts.get(host)) : null)
                .warning();
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
