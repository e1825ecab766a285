package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.client.WriteResult;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Disk;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.fault.FaultPlan;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.FailoverProbe;
import io.trivet.torture.workload.RecordingClient;
import io.trivet.torture.workload.Seed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each fault does to a cluster what it says. What the machine does not permit is skipped, with the reason. */
@Tag("release:torture")
@Tag("once")
class FaultsIT {

    private static final int OUT_OF_SPACE = 507;
    private static final int SOME_MIB = 4;
    private static final int VALUE_BYTES = 256 * 1024;
    private static final int SENT = 64;
    private static final Duration LONG = Duration.ofDays(2);
    private static final WriteOptions HASTY = WriteOptions.PLAIN.within(Duration.ofMillis(1500));

    @AutoClose
    private static LocalCluster cluster;

    private final History history = new History();

    @BeforeAll
    static void start() {
        ClusterSpec spec = ClusterSpec.of("faults", 3);
        for (Own own : Own.values()) {
            spec = spec.withOwn(own);
        }
        cluster = Clusters.start(spec);
    }

    @AfterEach
    void verify() {
        Clusters.revive(cluster);
        Verdict.assertNothingLost(cluster, history);
    }

    @Test
    void when_theLeaderIsCutOff_then_itAcknowledgesNothingAndTheOthersServe() {
        Links links = links();
        NodeProcess cutOff = cluster.awaitLeader(Clusters.PATIENCE);
        Links.Loss loss = links.isolate(cutOff);
        try {
            assertNotEquals(
                    WriteResult.APPLIED,
                    new RecordingClient(cutOff, history)
                            .put("isolated", "lost", HASTY)
                            .writeResult());
            serves("isolated", cluster.others(cutOff));
            assertNotEquals(cutOff, cluster.awaitLeader(Clusters.PATIENCE, node -> node != cutOff));
        } finally {
            loss.heal();
        }
    }

    @Test
    void when_theLeaderIsNotHeard_then_theOthersElectOneAndItStepsDown() {
        Links links = links();
        NodeProcess mute = cluster.awaitLeader(Clusters.PATIENCE);
        Links.Loss loss = links.cut(List.of(mute), cluster.others(mute));
        try {
            cluster.awaitLeader(Clusters.PATIENCE, node -> node != mute);
            serves("mute", cluster.others(mute));
            Poll.until(
                    mute + " knows that it does not lead",
                    () -> mute.client()
                            .cluster()
                            .filter(view -> !view.isLedBy(mute.id()))
                            .isPresent());
            assertNotEquals(
                    WriteResult.APPLIED,
                    new RecordingClient(mute, history)
                            .put("unheard", "lost", HASTY)
                            .writeResult());
        } finally {
            loss.heal();
        }
    }

    @Test
    void when_aDiskIsNearlyFull_then_writesAreRefusedUntilItHasSpaceAgain() {
        permits(Own.DISK);
        NodeProcess full = cluster.awaitLeader(Clusters.PATIENCE);
        Disk disk = full.disk().orElseThrow();
        RecordingClient other = new RecordingClient(cluster.others(full).get(0), history);
        for (int i = 0; i < SENT; i++) { // so that what is left is little beside it
            other.put("before" + i, "x".repeat(VALUE_BYTES), HASTY);
        }
        disk.leave(SOME_MIB);
        try {
            AtomicInteger number = new AtomicInteger();
            Poll.until("a write is refused", () -> {
                Reply reply = other.put("full" + number.incrementAndGet(), "x", HASTY);
                return reply instanceof Reply.Response answer && answer.status() == OUT_OF_SPACE;
            });
            Poll.until(
                    "a deletion is done", () -> other.delete("before0", HASTY).ok());
        } finally {
            disk.free();
        }
        serves("free", cluster.nodes());
        assertTrue(full.alive(), full::logTail);
    }

    @Test
    void when_theLeadersDiskHangs_then_anotherLeads_andTheOthersServe() {
        permits(Own.SYNCS);
        NodeProcess hanging = cluster.awaitLeader(Clusters.PATIENCE);
        hanging.hangingDisk().orElseThrow().on();
        try {
            serves("hang", cluster.others(hanging));
            cluster.awaitLeader(Clusters.PATIENCE, node -> node != hanging);
        } finally {
            hanging.hangingDisk().orElseThrow().off();
        }
        serves("awake", cluster.nodes());
    }

    @Test
    void when_threadsAreHeldBack_then_theClusterServes() {
        permits(Own.THREADS);
        cluster.nodes().forEach(node -> node.handover().orElseThrow().on());
        try {
            serves("held", cluster.nodes());
        } finally {
            cluster.nodes().forEach(node -> node.handover().orElseThrow().off());
        }
    }

    @Test
    void when_aClockIsSet_then_theNodeTellsThatTimeAndServes() {
        permits(Own.CLOCK);
        NodeProcess ahead = cluster.awaitLeader(Clusters.PATIENCE);
        ahead.clock().orElseThrow().set(LONG);
        try {
            serves("ahead", cluster.nodes());
            int before = ahead.logLines().size();
            ahead.kill9();
            ahead.start();
            Poll.until("the node starts", () -> ahead.client().ready());
            String line = ahead.logLines().get(before);
            Instant told = Instant.parse(line.substring(0, line.indexOf(' ')));
            assertTrue(told.isAfter(Instant.now().plus(LONG.dividedBy(2))), line);
        } finally {
            ahead.clock().orElseThrow().set(Duration.ZERO);
        }
    }

    /** The list is longer than what sockets hold, so the node is still sending it. */
    @Test
    void when_aClockIsSet_then_whatIsBeingSentIsSentToTheEnd() throws IOException, InterruptedException {
        permits(Own.CLOCK);
        NodeProcess node = cluster.awaitLeader(Clusters.PATIENCE);
        for (int i = 0; i < SENT; i++) {
            node.client().put("sent/" + i, "x".repeat(VALUE_BYTES), WriteOptions.PLAIN);
        }
        HttpRequest list = HttpRequest.newBuilder(node.http().resolve("/v1/kv?prefix=sent/"))
                .header("Accept", "application/x-ndjson")
                .build();
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                client.send(list, BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8))) {
            lines.readLine();
            node.clock().orElseThrow().set(LONG);
            String last = lines.lines().reduce("", (before, line) -> line);
            assertTrue(last.startsWith("{\"end\":true,"), () -> last.substring(0, Math.min(last.length(), 100)));
        } finally {
            node.clock().orElseThrow().set(Duration.ZERO);
        }
    }

    @Test
    void when_twoWouldLoseTheirData_then_oneIsReplacedAndTheOtherIsSpared() {
        Fault replace = FaultChoice.named(List.of("replace")).possible().get(0);
        List<FaultEvent> events = run(replace, Target.LEADER, Target.FOLLOWER);
        assertEquals(
                1,
                events.stream()
                        .filter(event -> event.note().startsWith("skipped: "))
                        .count(),
                events::toString);
    }

    @Test
    void when_aBitOfTheLogIsFlipped_then_theNodeRepairsItself() {
        Fault flip = FaultChoice.named(List.of("bitflip")).possible().get(0);
        serves("flip", cluster.nodes());
        List<FaultEvent> events = run(flip, Target.FOLLOWER);
        System.out.println("  " + events);
        assertEquals(1, events.size(), events::toString);
        assertTrue(events.get(0).note().matches("bit [0-7] of byte [0-9]+ of raft/log/.*"), events::toString);
    }

    @Test
    void when_aNodeExitsAfterItsRestart_then_thatIsAViolationAndTheOthersKeepRunning() throws IOException {
        Fault restart = FaultChoice.named(List.of("restart")).possible().get(0);
        FaultPlan.Planned planned = new FaultPlan.Planned(
                Duration.ZERO, Duration.ZERO, restart, restart.variants().get(0), 1);
        Map<Path, String> configs = new HashMap<>();
        for (NodeProcess node : cluster.nodes()) {
            configs.put(node.config(), Files.readString(node.config()));
            Files.writeString(node.config(), "no_such_setting: 1");
        }
        FaultRunner runner = FaultRunner.start(cluster, new FaultPlan(1, List.of(planned)));
        try {
            runner.await();
            assertEquals(List.of(), runner.problems());
            Poll.until("the exit is reported", () -> !runner.violations().isEmpty());
            assertTrue(runner.violations().get(0).contains("ended by itself"), runner.violations()::toString);
            cluster.awaitLeader(Clusters.PATIENCE);
        } finally {
            for (Map.Entry<Path, String> config : configs.entrySet()) {
                Files.writeString(config.getKey(), config.getValue());
            }
            Poll.until(
                    "all nodes are ready",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> node.client().ready()));
            runner.healAll(Clusters.PATIENCE);
        }
    }

    /** Strikes of one fault at the same moment, of which none may fail or find a violation. */
    private static List<FaultEvent> run(Fault fault, Target... targets) {
        Seed seed = Seed.announce("FaultsIT");
        List<FaultPlan.Planned> planned = new ArrayList<>();
        IntStream.range(0, targets.length)
                .forEach(i -> planned.add(new FaultPlan.Planned(
                        Duration.ZERO,
                        Duration.ZERO,
                        fault,
                        fault.variants().stream()
                                .filter(variant -> variant.target() == targets[i])
                                .findFirst()
                                .orElseThrow(),
                        seed.value() + i)));
        try (FaultRunner runner = FaultRunner.start(cluster, new FaultPlan(seed.value(), planned))) {
            runner.await();
            runner.healAll(Clusters.PATIENCE);
            assertEquals(List.of(), runner.problems());
            assertEquals(List.of(), runner.violations());
            return runner.events();
        }
    }

    private void serves(String name, List<NodeProcess> nodes) {
        new FailoverProbe(history, name).firstWrites(nodes, System.nanoTime(), Clusters.PATIENCE);
    }

    private static Links links() {
        permits(Own.NETWORK);
        return cluster.links().orElseThrow();
    }

    private static void permits(Own own) {
        assumeTrue(own.missing().isEmpty(), () -> own.missing().orElseThrow());
    }
}
