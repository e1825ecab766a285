package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.tls.CertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of docs/tls.md by which a cluster turns on TLS between its members, while it serves. */
@Tag("gate")
class TlsChangeoverTest {
    @TempDir
    private Path folder;

    private int writes;

    @Test
    void when_membersAreRestartedOneByOne_then_allUseTlsInTheEndAndWritesGoOn() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("cluster", Duration.ofDays(1));
        authority.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        List<String> alone = new ArrayList<>(TestTls.write(authority, folder, "raft"));
        alone.add("raft.tls.ca=" + folder.resolve("ca.crt"));
        List<String> optional = new ArrayList<>(alone);
        optional.add("raft.tls.optional=true");

        try (TestCluster cluster = new TestCluster(folder)) {
            for (List<String> settings : List.of(optional, alone)) {
                for (int i = 0; i < TestCluster.MEMBERS; i++) {
                    cluster.stop(i);
                    write(cluster, (i + 1) % TestCluster.MEMBERS);
                    cluster.restart(i, settings);
                    write(cluster, i);
                }
            }
            for (int i = 0; i < writes; i++) {
                assertEquals(200, cluster.ask(0, "GET", "/v1/kv/" + i, "").status());
            }
        }
    }

    /** Until it is done: a leader that stops hands over, which takes a moment. */
    private void write(TestCluster cluster, int node) throws Exception {
        long end = System.nanoTime() + 30_000_000_000L;
        int status;
        do {
            status = cluster.ask(node, "PUT", "/v1/kv/" + writes, "x").status();
        } while (status >= 500 && System.nanoTime() < end);
        assertEquals(2, status / 100, "through node " + node);
        writes++;
    }
}
