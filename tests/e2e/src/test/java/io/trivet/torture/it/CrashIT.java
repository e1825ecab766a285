package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.FailoverProbe;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The followers elect another leader as soon as the process of theirs has ended. */
@Tag("gate:raft")
class CrashIT {
    /** The longest there is, so that only a follower that has noticed the end can begin an election in time, on any machine. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(60);

    private static final int WRITES = 300;

    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "5, false"})
    void when_theLeaderIsKilledUnderLoad_then_anotherServesBeforeTheElectionTimeout(int members, boolean tls) {
        Seed seed = Seed.announce("CrashIT");
        History history = new History();
        ClusterSpec spec = ClusterSpec.of("crash-" + members + (tls ? "-tls" : ""), members)
                .with("raft.election_timeout", ELECTION_TIMEOUT.toSeconds() + "s");
        try (LocalCluster cluster = Clusters.start(tls ? spec.withTls() : spec);
                Workload load = Workload.start(cluster, WorkloadSpec.MIXED, history, seed, 0)) {
            load.awaitAcknowledged(WRITES, Clusters.PATIENCE);
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            long killed = System.nanoTime();
            leader.kill9();
            new FailoverProbe(history, "crash")
                    .firstWrites(cluster.others(leader), killed, Clusters.PATIENCE)
                    .forEach((node, time) -> assertTrue(
                            time.compareTo(ELECTION_TIMEOUT) < 0,
                            () -> "the first write through " + node + " came after " + time));
            load.stop();
            Verdict.assertCorrect(history);
        }
    }
}
