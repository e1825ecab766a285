package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.ProjectRoot;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A single voter adds a member that is 200 ms away, and removes it. One of the two runs 0.9.0, which gives votes after a removal. */
@Tag("release:upgrades")
@Tag("once")
class MixedRemovalIT {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final int ROUNDS = 3;
    private static final int REMOVED = 7;
    private static final String WAITS = "is leaving the cluster";

    @AutoClose
    private LocalCluster cluster;

    private NodeProcess leader;
    private NodeProcess newcomer;

    @BeforeEach
    void formWithTheOldRelease() {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        cluster = Clusters.layOut(ClusterSpec.of("mixed-removal", 2)
                .withOwn(Own.NETWORK)
                .with("raft.election_timeout", "2s")
                .with("raft.hold_level", "true"));
        cluster.links().orElseThrow().delayAll(ROUND_TRIP);
        leader = cluster.nodes().get(0);
        newcomer = cluster.nodes().get(1);
        leader.install(Release.LAST.build());
        cluster.form(1, Clusters.PATIENCE);
        assertWrites();
    }

    @Test
    void when_anOldNodeIsRemovedWhileItCatchesUp_then_itExits_andTheQuorumStays() {
        upgradeLeader();
        newcomer.install(Release.LAST.build());
        addAndRemove();
    }

    @Test
    void when_anOldLeaderRemovesANodeWhileItCatchesUp_then_theNodeStaysUntilItsLateVoteIsTaken() {
        addAndRemove();
    }

    @Test
    void when_aNodeHasMissedItsRemovalByAnOldLeader_then_itExitsOnceThatIsUpgraded() {
        cluster.operator().add(newcomer, true);
        newcomer.kill9();
        cluster.operator().call("the removal", client -> client.remove(newcomer.id()));
        newcomer.start();
        Operator.await(newcomer, "waits for proof", () -> newcomer.logged(WAITS) > 0);

        upgradeLeader();
        assertEquals(OptionalInt.of(REMOVED), newcomer.awaitExit(Clusters.PATIENCE));
    }

    private void addAndRemove() {
        for (int i = 0; i < ROUNDS; i++) {
            cluster.operator().addUntilCatchUp(newcomer);
            leader.client().remove(newcomer.id()); // at once; the operator first looks for the leader
            cluster.operator().remove(newcomer);
            assertWrites();
        }
    }

    private void upgradeLeader() {
        Operator.stop(leader);
        leader.install(ProjectRoot.find());
        leader.start();
        Operator.awaitReady(leader);
    }

    private void assertWrites() {
        cluster.operator().call("a write", client -> client.put("k", "v", WriteOptions.PLAIN));
    }
}
