package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.history.History;
import io.trivet.torture.history.Operation;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leader priorities as in docs/sites.md: two voters are close to each other, and a tie-breaker is 30 ms away. */
@Tag("release:raft")
class SitesIT {
    private static final Duration ROUND_TRIP = Duration.ofMillis(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final WorkloadSpec WITHOUT_TIMEOUTS =
            new WorkloadSpec(6, 4, 400, TIMEOUT, TIMEOUT.plusSeconds(1), Duration.ofMillis(20));

    private final History history = new History();

    @Test
    void when_aTieBreakerIsFarAway_then_itLeadsOnlyWhileNoOtherIsFit() {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        try (LocalCluster cluster = Clusters.layOut(spec("sites").withOwn(Own.NETWORK))) {
            NodeProcess far = cluster.nodes().get(0);
            NodeProcess second = cluster.nodes().get(1);
            NodeProcess best = cluster.nodes().get(2);
            Links links = cluster.links().orElseThrow();
            links.delay(List.of(far), List.of(second, best), ROUND_TRIP);
            far.prioritize(0);
            best.prioritize(100);
            Clusters.revive(cluster);
            assertTrue(links.roundTrip(far, best).compareTo(ROUND_TRIP) >= 0);

            try (Workload load = Workload.start(cluster, WITHOUT_TIMEOUTS, history, Seed.announce("SitesIT"), 0)) {
                awaitLeader(cluster, best);
                load.awaitAcknowledged(100, Clusters.PATIENCE);
                load.stop();
            }
            assertEquals(
                    List.of(),
                    history.operations().stream()
                            .filter(call -> call.outcome() != Operation.Outcome.OK)
                            .toList());

            best.kill9();
            awaitLeader(cluster, second);
            Links.Loss cut = links.cut(List.of(best), List.of(far));
            Clusters.revive(cluster);
            awaitDeferral(second, "does not reach " + far);
            cut.heal();
            awaitLeader(cluster, best);

            best.kill9();
            awaitLeader(cluster, second);
            Clusters.revive(cluster);
            awaitDeferral(second, "as it has lost the leadership 2 times");

            second.kill9();
            assertTrue(cluster.awaitLeader(Clusters.PATIENCE)
                    .client()
                    .put("a", "1", WriteOptions.PLAIN.within(TIMEOUT))
                    .ok());
            Clusters.revive(cluster);
            Verdict.assertNothingLost(cluster, history);
        }
    }

    private static ClusterSpec spec(String name) {
        return ClusterSpec.of(name, 3).steady();
    }

    private static void awaitLeader(LocalCluster cluster, NodeProcess node) {
        cluster.awaitLeader(Clusters.PATIENCE, node::equals);
    }

    private static void awaitDeferral(NodeProcess leader, String text) {
        Operator.await(
                leader,
                "says: " + text,
                () -> leader.client()
                        .member(leader.id())
                        .path("leads_because")
                        .asText()
                        .endsWith(text));
    }
}
