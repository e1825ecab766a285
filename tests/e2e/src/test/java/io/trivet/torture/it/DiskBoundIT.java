package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.junit.TrivetCluster;
import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.cluster.DiskUse;
import io.trivet.torture.workload.DataSet;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same keys, overwritten for long: the data folder stays below the bound that docs/disk-and-memory.md derives. */
@Tag("release:limits")
class DiskBoundIT {

    private static final int IN_FLIGHT = 16;
    private static final int ROUNDS = Rounds.count(70);
    private static final DataSet DATA = new DataSet("data", 128, 64 << 10);
    private static final int RETAINED_REVISIONS = 128;
    private static final long MIB = 1 << 20;

    @Test
    void when_keysAreOverwrittenForLong_then_theDataFolderStaysBelowTheBound() {
        TrivetCluster cluster = InProcess.cluster(1)
                .set("raft.snapshot_log_entries", DATA.keys())
                .set("retention.revisions", RETAINED_REVISIONS)
                .set("retention.min_age", "0ms")
                .set("retention.interval", "100ms")
                .set("storage.write_buffer", "1MiB");
        long bound = bound();
        assertTrue(
                ROUNDS * DATA.bytes() > bound, "what is written does not reach the bound of " + bound / MIB + " MiB");
        try (cluster) {
            List<Endpoint> nodes = InProcess.clients(cluster.start());
            Path data = cluster.nodes().get(0).dataDirectory();
            long most = 0;
            long before = 0;
            for (int round = 0; round < ROUNDS; round++) {
                DATA.put(nodes, round, IN_FLIGHT);
                long now = DiskUse.bytes(data);
                assertTrue(
                        now <= bound,
                        () -> "the data folder has " + now / MIB + " MiB, the bound is " + bound / MIB + " MiB");
                most = Math.max(most, now);
                awaitSnapshot(data, before);
                before = lastEntry(nodes.get(0));
            }
            System.out.println("  wrote " + ROUNDS * DATA.bytes() / MIB + " MiB, of which " + DATA.bytes() / MIB
                    + " MiB live; the data folder had " + most / MIB + " MiB at most, the bound is " + bound / MIB);
        }
    }

    /**
     * Waits for a snapshot with all rounds but the last. The node looks twice a second whether one is due, and a fast disk takes
     * many rounds meanwhile.
     */
    private static void awaitSnapshot(Path data, long entry) {
        Poll.until("a snapshot that has entry " + entry, () -> SnapshotFiles.newest(data) >= entry);
    }

    private static long lastEntry(Endpoint node) {
        return Poll.untilPresent(
                        "the node tells its last entry",
                        Clusters.PATIENCE,
                        () -> node.client().cluster())
                .members()
                .get(0)
                .appliedIndex();
    }

    /** The formula of docs/disk-and-memory.md. Between two snapshots there are no more than two rounds. */
    private static long bound() {
        long store = 2 * (DATA.bytes() + (long) RETAINED_REVISIONS * DATA.valueBytes()) + 6 * MIB;
        long log = 2 * 2 * DATA.bytes() + 64 * MIB;
        return log + 3 * store;
    }
}
