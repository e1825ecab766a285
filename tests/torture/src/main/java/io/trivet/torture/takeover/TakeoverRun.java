package io.trivet.torture.takeover;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.Alarms;
import io.trivet.torture.history.History;
import io.trivet.torture.history.HistoryFile;
import io.trivet.torture.workload.RecordingClient;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * One run: a cluster under load gets new members and loses its quorum, the rest takes over and gets load, and the lost
 * nodes come back.
 */
public final class TakeoverRun {

    /** With two sites, only the lost site has this key, at least on its first node. */
    public static final String ONLY_OLD = "behind-the-cut";

    /** About a thousand writes a second, if the machine keeps up. Most of the last writes are the newest of their key. */
    private static final WorkloadSpec LOAD =
            new WorkloadSpec(128, 64, 600, Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofMillis(40));

    private static final int LEADER_SHARE = 9;
    private static final int WRITES = 500;
    private static final Duration RATE_WINDOW = Duration.ofSeconds(2);
    private static final WriteOptions BRIEF = WriteOptions.PLAIN.within(Duration.ofMillis(250));
    private static final double NANOS_PER_SECOND = 1e9;

    private final Sites sites;
    private final Duration length;
    private final int killCount;
    private final Duration loss;
    private final Path report;
    private final Seed seed;
    private final Random random;
    private final History before = new History();
    private final History after = new History();
    private final List<String> violations = new ArrayList<>();
    private long promised;
    private long cut;

    /**
     * Creates a run on a cluster that is serving. The run does not close it.
     *
     * @param length how long the load lasts before the quorum is lost
     * @param kills how often the takeover is killed
     * @param loss how long before the cut a write may have been acknowledged that is lost
     * @param report the directory for the histories
     */
    public TakeoverRun(Sites sites, Duration length, long seed, int kills, Duration loss, Path report) {
        this.sites = sites;
        this.length = length;
        this.seed = new Seed(seed);
        this.random = this.seed.stream(-1);
        this.killCount = kills;
        this.loss = loss;
        this.report = report;
    }

    /**
     * Loses the quorum under load, and waits until the rest has taken over.
     *
     * @param command runs the takeover at a node, and throws if it fails
     */
    public void loseAndTakeOver(Consumer<NodeProcess> command) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Workload load = Workload.start(mostlyLeader(), LOAD, before, seed, 0)) {
            load.awaitAcknowledged(WRITES, Sites.TIMEOUT);
            Poll.pause(length);
            sites.complete();
            Optional<RevokedToken> revoked = RevokedToken.make(sites);
            Poll.pause(RATE_WINDOW);
            promised = sites.survivors().stream()
                    .flatMap(node -> node.client().cluster().stream())
                    .mapToLong(ClusterView::revision)
                    .max()
                    .orElse(0);
            sites.cluster().links().ifPresentOrElse(this::cutAndKill, this::kill);
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(load::stop, threads);
            Kills kills = new Kills(sites, random, threads);
            for (int i = 0; i < killCount; i++) {
                kills.once();
            }
            NodeProcess asked =
                    sites.survivors().get(random.nextInt(sites.survivors().size()));
            CompletableFuture<Optional<String>> planned = CompletableFuture.supplyAsync(
                    () -> revoked.flatMap(token -> token.check(asked, "/v1/cluster/takeover")), threads);
            long start = System.nanoTime();
            CompletableFuture<Void> ended = CompletableFuture.runAsync(() -> command.accept(asked), threads);
            awaitWrite(asked, ended);
            long served = System.nanoTime();
            ended.join();
            stopped.join();
            planned.join().ifPresent(violations::add);
            revoked.flatMap(token -> token.check(asked, "/v1/cluster")).ifPresent(violations::add);
            print("%,d writes a second before the cut", rate());
            print(
                    "a write is acknowledged %.1f s after the command's start, %.1f s after the cut",
                    (served - start) / NANOS_PER_SECOND, (served - cut) / NANOS_PER_SECOND);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Puts load on the new cluster, lets the lost nodes come back, and checks all responses. Returns what is wrong. */
    public List<String> check() throws IOException {
        new RecordingClient(sites.survivors().get(0), after).get(ONLY_OLD, ReadOptions.LINEARIZABLE);
        Workload.readAll(sites.survivors().subList(0, 1), LOAD, after, Sites.TIMEOUT);
        try (Workload load = Workload.start(sites.survivors(), LOAD, after, seed, LOAD.clients())) {
            load.awaitAcknowledged(WRITES, Sites.TIMEOUT);
            load.stop();
            checkMembers();
            violations.addAll(Comeback.check(sites));
            load.readAll(Sites.TIMEOUT);
        }
        violations.addAll(Operator.check(sites.survivors(), Sites.TIMEOUT));
        violations.addAll(new Alarms().unexcused(sites.cluster().nodes()));
        Files.createDirectories(report);
        HistoryFile.write(report.resolve("before.jsonl"), before.operations());
        HistoryFile.write(report.resolve("after.jsonl"), after.operations());
        Fork fork = Fork.find(before.operations(), after.operations(), promised, cut, loss);
        print("before: %s", before.summary());
        print("after: %s", after.summary());
        print(
                "the histories part behind revision %d: %d acknowledged writes are lost, those of the last %.3f s before the cut",
                fork.revision(), fork.lostWrites(), fork.loss().toNanos() / NANOS_PER_SECOND);
        violations.addAll(before.complaints());
        violations.addAll(after.complaints());
        violations.addAll(fork.violations());
        return List.copyOf(violations);
    }

    /**
     * The nodes for the load, which goes mostly to the leader. Calls through other nodes cost so much more that two
     * cores would not reach the rate.
     */
    private List<NodeProcess> mostlyLeader() {
        List<NodeProcess> nodes = new ArrayList<>(sites.lost());
        nodes.addAll(
                Collections.nCopies(LEADER_SHARE * nodes.size(), sites.cluster().awaitLeader(Sites.TIMEOUT)));
        return nodes;
    }

    /** The lost site has the quorum and continues for a moment, so at least one acknowledged write is lost. */
    private void cutAndKill(Links links) {
        links.cut(sites.lost(), sites.survivors());
        cut = System.nanoTime();
        links.cut(sites.survivors(), sites.lost());
        RecordingClient old = new RecordingClient(sites.lost().get(0), before);
        Poll.until(
                "the site that is cut off acknowledges a write",
                Sites.TIMEOUT,
                () -> old.put(ONLY_OLD, "call-" + before.size(), WriteOptions.PLAIN)
                                .ok()
                        && old.get(ONLY_OLD, ReadOptions.LINEARIZABLE).ok());
        sites.kill();
    }

    private void kill() {
        sites.kill();
        cut = System.nanoTime();
    }

    private void awaitWrite(NodeProcess node, CompletableFuture<Void> command) {
        RecordingClient probe = new RecordingClient(node, after);
        Poll.until(node + " acknowledges a write", Sites.TIMEOUT, () -> {
            command.getNow(null); // throws if the command has failed
            return probe.put("probe", "call-" + after.size(), BRIEF).ok();
        });
    }

    /** The surviving nodes must be the voters, and must have the revision that their takeover names. */
    private void checkMembers() {
        NodeProcess node = sites.survivors().get(0);
        ClusterView view = Poll.untilPresent(node + " answers", Sites.TIMEOUT, node.client()::cluster);
        List<String> voters = view.members().stream()
                .filter(member -> !member.role().equals("observer"))
                .map(ClusterView.Member::id)
                .sorted()
                .toList();
        Optional<ClusterView.Takeover> takeover = Optional.ofNullable(view.takeover());
        if (takeover.isEmpty()
                || !voters.equals(
                        sites.survivors().stream().map(NodeProcess::id).toList())) {
            violations.add("the cluster does not tell that " + sites.survivors() + " have taken over: " + view);
        }
        takeover.ifPresent(reported -> promised = Math.max(promised, reported.revision()));
    }

    private long rate() {
        long writes = before.appliedWrites().stream()
                .filter(write -> write.end() <= cut && cut - write.end() < RATE_WINDOW.toNanos())
                .count();
        return writes / RATE_WINDOW.toSeconds();
    }

    @SuppressWarnings("AnnotateFormatMethod") // the module does not have Error Prone's annotations
    private static void print(String format, Object... values) {
        System.out.println("  " + String.format(Locale.ROOT, format, values));
    }
}
