package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.bench.crowd.Deployment.Server;
import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Groups of honest clients use a cluster at the same time. No node exits, no response is wrong, and the nodes hold nothing afterwards. A
 * group may go unserved only if no {@linkplain Subject#ORACLES oracle} serves it in the same {@link Script}.
 */
@Isolated
class CrowdIT {
    private static final ClusterSpec DEFAULTS = ClusterSpec.asShipped("crowd", 3);

    /** The second compiler would take CPU time from a run of this length. TLS needs it. */
    private static final ClusterSpec QUICK = DEFAULTS.withJavaOptions(Clusters.QUICK_JVM);

    private enum Heap {
        DEFAULT,
        /** Documented refusals are allowed. */
        SMALL
    }

    @Test
    @Tag("gate:limits")
    void when_aCrowdMeetsASmallHeap_then_allAreServedOrRefused() throws IOException {
        Script script = Script.draw(Long.getLong("trivet.seed", 1), 0.1, 0.3).withSyncDelay(Duration.ZERO);
        judge(script, QUICK, Heap.SMALL, CrowdIT::noFault);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("release:limits")
    void when_aLargeCrowdMeetsTheDefaultHeap_then_allAreServed(long seed) throws IOException {
        judge(Script.draw(seed, 0.5, 2), QUICK, Heap.DEFAULT, CrowdIT::noFault);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("release:limits")
    void when_aLargeCrowdMeetsASmallHeap_then_allAreServedOrRefused(long seed) throws IOException {
        judge(Script.draw(seed, 0.5, 2), QUICK, Heap.SMALL, CrowdIT::noFault);
    }

    /** The crowd is small, as its own cryptography takes most of the CPU. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("release:limits")
    void when_aCrowdMeetsTlsTokensSlowDisksAndACrash_then_allAreServed(long seed) throws IOException {
        Script script = Script.draw(seed, 0.05, 0.15).withSyncDelay(Duration.ofMillis(10));
        judge(script, DEFAULTS.withTls().withTokens(), Heap.DEFAULT, Deployment::crash);
    }

    /** The seed of {@code -Dtrivet.seed}, or {@code -Dtrivet.rounds} new ones. */
    static LongStream seeds() {
        Long given = Long.getLong("trivet.seed");
        return given != null ? LongStream.of(given) : new Random().longs(Rounds.count(1), 0, Long.MAX_VALUE);
    }

    /** @param fault hits the node without clients once the first group is done */
    private static void judge(Script script, ClusterSpec spec, Heap heap, BiConsumer<Deployment, Server> fault)
            throws IOException {
        Subject subject = Subject.selected();
        String seed = "seed " + script.seed();
        Map<String, Outcome> unserved;
        ClusterSpec sized = heap == Heap.SMALL ? spec.withJavaOptions("-Xmx128m") : spec;
        try (Deployment cluster = subject.start(sized, script.syncDelay())) {
            List<Server> servers = cluster.servers();
            List<Footprint> before = subject == Subject.BUILD
                    ? List.of(
                            Footprint.of(servers.get(0).pid()),
                            Footprint.of(servers.get(1).pid()))
                    : List.of();
            unserved = new TreeMap<>(script.play(subject, servers, () -> fault.accept(cluster, servers.get(2))));
            unserved.values()
                    .removeIf(outcome -> heap == Heap.SMALL ? outcome.failure().isEmpty() : outcome.isServed());
            assertEquals(List.of(), cluster.exits(), seed);
            for (int i = 0; i < before.size(); i++) {
                awaitIdle(servers.get(i), before.get(i));
            }
        }
        assertFalse(unserved.values().stream().anyMatch(Outcome::isWrong), seed + ": a wrong response in " + unserved);
        if (subject == Subject.BUILD) {
            Subject.ORACLES.forEach(oracle -> assertServesNone(oracle, script, spec, unserved));
        } else {
            assertEquals(Map.of(), unserved, seed);
        }
    }

    /** Runs the whole script, if the oracle can judge any of these groups. An oracle that exits has served none. */
    private static void assertServesNone(
            Subject oracle, Script script, ClusterSpec spec, Map<String, Outcome> unserved) {
        if (script.parts().stream().noneMatch(part -> part.suits(oracle) && unserved.containsKey(part.name()))) {
            return;
        }
        try (Deployment cluster = oracle.start(spec, script.syncDelay())) {
            Map<String, Outcome> outcomes = script.play(oracle, cluster.servers(), () -> {});
            cluster.exits().forEach(exit -> System.out.println("  " + exit));
            if (cluster.exits().isEmpty()) {
                Map<String, Outcome> lost = new TreeMap<>(unserved);
                lost.keySet()
                        .removeIf(name -> !outcomes.containsKey(name)
                                || !outcomes.get(name).isServed());
                assertEquals(Map.of(), lost, "seed " + script.seed() + ": " + oracle + " serves these groups");
            }
        }
    }

    private static void awaitIdle(Server server, Footprint before) throws IOException {
        try (Crowd crowd = new Crowd(server)) {
            for (String metric : List.of(
                    "trivet_http_request_memory_bytes 0.0",
                    "trivet_http_unread_bytes 0.0",
                    "trivet_watches 0.0",
                    "trivet_heap_full_total 0.0",
                    "trivet_http_requests_in_flight 1.0")) {
                Poll.until(metric, () -> new Http(crowd).metrics().contains(metric));
            }
        }
        before.awaitReturn(server.pid());
    }

    private static void noFault(Deployment cluster, Server bystander) {}
}
