package io.trivet.torture;

import io.trivet.testing.Poll;
import io.trivet.torture.LeaderWatch.LeaderSpan;
import io.trivet.torture.archive.Archiving;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Distance;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.SlowSync;
import io.trivet.torture.expiry.ExpiringClient;
import io.trivet.torture.expiry.ExpiryCheck;
import io.trivet.torture.fault.Alarms;
import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.fault.FaultPlan;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.fault.disk.OlderCopy;
import io.trivet.torture.fault.operator.MemberChange;
import io.trivet.torture.fault.operator.Quiet;
import io.trivet.torture.history.History;
import io.trivet.torture.history.HistoryChecker;
import io.trivet.torture.history.HistoryFile;
import io.trivet.torture.lock.LockCheck;
import io.trivet.torture.lock.LockClient;
import io.trivet.torture.multikey.Call;
import io.trivet.torture.multikey.MultiKeyClient;
import io.trivet.torture.multikey.Replay;
import io.trivet.torture.prelude.Prelude;
import io.trivet.torture.quota.QuotaLoad;
import io.trivet.torture.recipe.RegistrationClient;
import io.trivet.torture.report.HtmlPage;
import io.trivet.torture.watch.Event;
import io.trivet.torture.watch.RevisionTimes;
import io.trivet.torture.watch.WatchCheck;
import io.trivet.torture.watch.Watcher;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** One run: starts a cluster, puts load on it and breaks it, reads everything back, and checks all responses. */
final class TortureRun {

    private static final String NO_REPAIR = "no node reports damage or repairs itself without a fault";

    private static final Duration START = Operator.TIMEOUT;
    private static final Duration PROGRESS = Duration.ofSeconds(5);
    private static final Duration RECOUNT = Duration.ofMillis(500);

    private static final Duration LIVENESS = Aftermath.LIVENESS;

    /** How long the clients continue after the last fault. */
    private static final Duration AFTERMATH = Duration.ofSeconds(2);

    /** The packet loss of the first observer, as on a bad link to another site. */
    private static final int LOSS_PERCENT = 10;

    /** Snapshots are frequent, so that members which restart or join often need one. */
    private static final String SNAPSHOT_ENTRIES = "500";

    /** How many writes precede a prelude. */
    private static final int FIRST_WRITES = 100;

    /** The last quiet moment lasts the run's length divided by this number. */
    private static final int QUIET_PART = 4;

    /** Selects the random generator for the archiver's faults, as a client's number does for its steps. */
    private static final int ARCHIVER = 8000;

    /** Selects the random generator for the nodes' leader priorities. */
    private static final int PRIORITIES = 8001;

    /** The prefixes of keys that can change without a recorded call. */
    private static final List<String> UNRECORDED = List.of(
            MultiKeyClient.FILLER,
            ExpiringClient.PREFIX,
            LockClient.PREFIX,
            RegistrationClient.PREFIX,
            QuotaLoad.PREFIX,
            FaultRunner.KEYS);

    private final Torture options;
    private final Optional<Prelude> prelude;
    private final Distance distance;
    private final PrintStream out;
    private final History history = new History();
    private final Map<String, List<String>> checks = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private Optional<Archiving> archiving = Optional.empty();

    TortureRun(Torture options, PrintStream out) {
        this.options = options;
        this.out = out;
        this.prelude = options.prelude();
        this.distance = options.distance();
    }

    /**
     * Runs everything, prints the table and writes the report.
     *
     * @throws IllegalStateException when the cluster could not be started, or a fault could not be caused
     */
    TortureResult run() throws IOException {
        Files.createDirectories(options.report());
        out.println(options.command());
        FaultChoice faults = choice();
        faults.notRun().forEach((kind, why) -> out.println("  not run: " + kind + ", " + why));
        FaultPlan plan = FaultPlan.of(options.seed, faults.possible(), options.length, options.nodes, options.atOnce);
        out.println(plan);
        TortureResult result;
        try (LocalCluster cluster = LocalCluster.layOut(options.report(), faults.prepare(spec()))) {
            delay(cluster);
            prelude.ifPresent(first -> first.prepare(cluster));
            prioritize(cluster);
            cluster.startAll();
            cluster.awaitReady(START);
            observe(cluster);
            if (options.archive) {
                Path directory = options.report().resolve("archive");
                archiving = Optional.of(new Archiving(cluster, directory, options.length, options.random(ARCHIVER)));
            }
            try {
                archiving.ifPresent(Archiving::awaitBase);
                result = torture(cluster, plan, faults.notRun());
            } finally {
                archiving.ifPresent(Archiving::close);
            }
        }
        Files.writeString(options.report().resolve("summary.txt"), Summary.of(result));
        page(result).write(options.report().resolve("report.html"));
        out.println();
        out.print(Summary.of(result));
        out.println("report: " + options.report().resolve("report.html"));
        if (result.holds() && !problems.isEmpty()) {
            throw new IllegalStateException("faults could not be injected as planned: " + problems);
        }
        out.println(result.holds() ? "every check holds" : "VIOLATION; repeat it with " + options.command());
        return result;
    }

    private FaultChoice choice() {
        FaultChoice named = FaultChoice.named(options.faults);
        return options.holdLevel ? named.atAHeldLevel() : named;
    }

    private void delay(LocalCluster cluster) {
        if (distance.isDistant()) {
            DelayLine.require("links cannot be delayed");
            cluster.links().orElseThrow().delayBy(distance);
            cluster.nodes().forEach(node -> node.wrap(SlowSync.wrapper(distance.sync())));
            String delays =
                    distance.describe(index -> cluster.nodes().get(index).id());
            out.println(delays);
            notes.add(delays);
        }
    }

    /** Gives each node a random leader priority. There are few values, so that some nodes are equal. */
    private void prioritize(LocalCluster cluster) {
        Random random = options.random(PRIORITIES);
        Map<String, Integer> priorities = new LinkedHashMap<>();
        for (NodeProcess node : cluster.nodes()) {
            int priority = 25 * random.nextInt(5);
            node.prioritize(priority);
            priorities.put(node.id(), priority);
        }
        notes.add("leader priorities: " + priorities);
    }

    private void observe(LocalCluster cluster) {
        if (options.observers > 0) {
            cluster.demoteLast(options.observers, START);
            NodeProcess first = cluster.nodes().get(cluster.voters());
            cluster.links().ifPresent(links -> links.lossy(first, LOSS_PERCENT));
        }
    }

    private HtmlPage page(TortureResult result) {
        String verdict = result.holds() ? "every check holds" : "VIOLATION";
        return new HtmlPage(
                "torture, seed " + options.seed + ": " + verdict,
                result.holds(),
                verdict,
                options.command(),
                Charts.draw(result),
                Summary.of(result));
    }

    private ClusterSpec spec() {
        // With the default minimum age, history would outlive most runs, and nothing would be compacted.
        ClusterSpec plain = ClusterSpec.of("cluster", options.nodes).with("retention.min_age", "0ms");
        ClusterSpec encrypted = options.tls ? plain.withTls() : plain;
        ClusterSpec spec = options.tokens ? encrypted.withTokens() : encrypted;
        if (prelude.isEmpty()) { // so that the cache wraps; an upgrade begins with nodes that lack the setting
            spec = spec.with("storage.value_cache", "1MiB");
        }
        if (options.everything) {
            spec = spec.with("raft.snapshot_log_entries", SNAPSHOT_ENTRIES);
        } else if (options.observers > 0) {
            spec = spec.withOwn(Own.NETWORK);
        }
        if (distance.isDistant()) {
            long electionMillis = Math.max(1000, 10 * distance.roundTrip().toMillis());
            spec = spec.withOwn(Own.NETWORK).with("raft.election_timeout", electionMillis + "ms");
        }
        String more = System.getenv("TRIVET_JAVA_OPTS");
        return more == null ? spec : spec.withJavaOptions(more);
    }

    private TortureResult torture(LocalCluster cluster, FaultPlan plan, Map<String, String> notRun) throws IOException {
        try (LeaderWatch leaders = new LeaderWatch(cluster);
                Load load = Load.start(cluster, options, history)) {
            long start = System.nanoTime();
            Pauses pauses = new Pauses(cluster, load, history);
            prelude.ifPresent(first -> attempt("the " + first.name() + " succeeds", () -> {
                Poll.until(
                        "the clients have written and compacted",
                        START,
                        () -> history.acknowledged() >= FIRST_WRITES
                                && load.compactor().compactions() > 0);
                load.slowDuring(() -> first.play(cluster, pauses));
                load.slowDuring(() -> archiving.ifPresent(Archiving::awaitBase));
                notes.add("the " + first.name() + " was over after "
                        + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s");
            }));
            List<FaultEvent> events = List.of();
            long end = System.nanoTime();
            if (checks.values().stream().allMatch(List::isEmpty)) {
                try (FaultRunner faults = FaultRunner.start(cluster, plan, pauses)) {
                    end = strikeAndCheck(cluster, load, faults, leaders);
                    events = faults.events();
                }
            } else {
                checks.put(NO_REPAIR, new Alarms().unexcused(cluster.nodes()));
            }
            return new TortureResult(
                    options, start, end, history.operations(), events, notRun, leaders.leaderSpans(), checks, notes);
        }
    }

    /** Runs a step, and records its failure as a violation of the named check. */
    private void attempt(String check, Runnable step) {
        try {
            step.run();
            checks.put(check, List.of());
        } catch (IllegalStateException e) {
            checks.put(check, List.of(String.valueOf(e.getMessage())));
        }
    }

    /** Injects a member change and restarts in a quiet moment, whether or not the plan had time for them. */
    private void lastFaults(FaultRunner faults) {
        faults.strike(new FaultPlan.Planned(
                Duration.ZERO, Duration.ZERO, MemberChange.FAULT, MemberChange.ROLE, options.seed));
        faults.strike(new FaultPlan.Planned(
                Duration.ZERO,
                options.length.dividedBy(QUIET_PART),
                Quiet.FAULT,
                Quiet.AFTER_COMPACTION,
                options.seed));
    }

    /** On a busy machine, the clients may need longer than the faults to use each feature. */
    private void checkUsage(LocalCluster cluster, Load load, Usage before) {
        long start = System.nanoTime();
        Usage usage = Usage.of(cluster, load, history.operations()).since(before);
        while (!usage.unused().isEmpty() && System.nanoTime() - start < LIVENESS.toNanos()) {
            Poll.pause(RECOUNT);
            usage = Usage.of(cluster, load, history.operations()).since(before);
        }
        usage = usage.with("nodes that require TLS and a token", Usage.secured(cluster));
        notes.add(usage.toString());
        checks.put("every feature was used", usage.unused());
    }

    /** Runs the faults and then all checks. Returns the time at which the clients stopped. */
    private long strikeAndCheck(LocalCluster cluster, Load load, FaultRunner faults, LeaderWatch leaders)
            throws IOException {
        Usage before = Usage.of(cluster, load, history.operations());
        long start = System.nanoTime();
        Duration left = options.length;
        while (left.toMillis() > 0) {
            Poll.pause(left.compareTo(PROGRESS) < 0 ? left : PROGRESS);
            left = options.length.minusNanos(System.nanoTime() - start);
            progress(System.nanoTime() - start, leaders, faults);
        }
        faults.await();
        boolean areNamed = options.faults.size() < FaultChoice.KNOWN.size();
        if (options.everything || areNamed) {
            attempt(
                    "every node is ready between the faults",
                    () -> load.slowDuring(() -> faults.strikeMissing(choice().possible(), new Random(options.seed))));
        }
        faults.problems()
                .forEach(problem -> out.println("  not as planned: " + problem)); // the run may not reach its report
        if (distance.isDistant()) { // the clients' last steps and the final checks take many round trips
            cluster.links().orElseThrow().endDelays();
        }
        Aftermath aftermath = new Aftermath(cluster, history, options.clients);
        long healed = System.nanoTime();
        checks.put(
                "every node serves within " + LIVENESS.toSeconds() + " s of the last fault", aftermath.liveness(load));
        notes.add(String.format(
                Locale.ROOT,
                "every node served again %.2f s after the last fault",
                (System.nanoTime() - healed) / 1e9));
        if (options.everything) {
            lastFaults(faults);
        }
        faults.healAll(LIVENESS);
        if (options.holdLevel) {
            attempt(
                    "the level is held, and then rises",
                    () -> prelude.orElseThrow().finish(cluster));
        }
        if (options.everything) { // some features need the newest level
            checkUsage(cluster, load, before);
        }
        archiving.ifPresent(archive -> load.slowDuring(archive::endFaults));
        if (options.nodes > 1) {
            moveLeader(cluster);
        }
        Poll.pause(AFTERMATH);
        load.stop();
        long end = System.nanoTime();
        checks.put("Kv-Modified is the time of the write", aftermath.wrongTimes());
        checks.put("every node shows every key", aftermath.readAll());
        List<Watcher> watchers = load.watchers();
        checks.put("no node fails more than its faults excuse", faults.violations());
        prelude.ifPresent(first -> first.cleanUp(cluster));
        List<String> checkFailures = Operator.check(cluster.nodes(), LIVENESS);
        archiving.ifPresent(archive -> checks.putAll(archive.check(maxTimelines(faults), notes)));
        checks.put(
                "all replicas hold the same, byte for byte",
                checkFailures.isEmpty() ? new Replicas(cluster, options.report()).compareAndKill() : checkFailures);
        checks.put(NO_REPAIR, faults.falseAlarms());
        notes.add("transfers to a higher priority: "
                + cluster.nodes().stream()
                        .mapToLong(node -> node.logged("as it has the higher priority"))
                        .sum());
        problems.addAll(faults.problems());
        problems.forEach(problem -> notes.add("not as planned, which may be why: " + problem));
        check(load, watchers, leaders.leaderSpans(), faults.events(), end);
        return end;
    }

    /**
     * The maximum number of timelines in the archive. Each rollback may add one: the node that the cluster has left
     * behind may give the archiver the write that was lost.
     */
    private long maxTimelines(FaultRunner faults) {
        long rollbacks = faults.events().stream()
                .filter(event -> event.kind().equals(OlderCopy.FAULT.name()))
                .count();
        return (options.hasSuccessor() ? 2 : 1) + rollbacks;
    }

    /**
     * Changes the leader under load, whatever the faults were. So the writes that clients repeat at the end are from an
     * earlier term, and watches must continue through a leader change.
     */
    private void moveLeader(LocalCluster cluster) {
        try {
            cluster.moveLeader(LIVENESS);
        } catch (IllegalStateException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    private void progress(long elapsed, LeaderWatch leaders, FaultRunner faults) {
        out.printf(
                Locale.ROOT,
                "  %4d s  %,9d calls, %s, %d faults mended%n",
                elapsed / 1_000_000_000,
                history.size(),
                leaders.now(),
                faults.events().size());
    }

    private void check(Load load, List<Watcher> watchers, List<LeaderSpan> leaders, List<FaultEvent> faults, long end)
            throws IOException {
        List<Call> multiKeyCalls = load.multiKeyCalls();
        Path file = options.report().resolve("history.jsonl");
        HistoryFile.write(file, history.operations());
        out.printf(Locale.ROOT, "  checking %,d operations%n", history.size());
        checks.put("linearizable; revisions, local and past reads agree", HistoryChecker.check(history.operations()));
        notes.add(Replay.summary(multiKeyCalls));
        checks.put("transactions, lists and range deletes agree", Replay.check(multiKeyCalls));
        notes.add(WatchCheck.summary(watchers));
        checks.put(
                "watches tell of each change once, in order",
                WatchCheck.check(
                        watchers.stream().map(Watcher::received).toList(),
                        history.operations(),
                        Replay.written(multiKeyCalls),
                        UNRECORDED));
        notes.add(ExpiryCheck.summary(load.expiring()));
        List<Event> events = watchers.stream()
                .flatMap(watcher -> watcher.events().stream())
                .map(new RevisionTimes(history.operations())::backdate)
                .toList();
        List<Long> begun = leaders.stream().map(LeaderSpan::start).toList();
        List<FaultEvent> starved = faults.stream().filter(FaultEvent::starved).toList();
        checks.put("what ends by itself ends on time", ExpiryCheck.check(load.expiring(), events, begun, starved, end));
        notes.add(LockCheck.summary(load.locking()));
        checks.put("a lock has one holder, and no other writes under it", LockCheck.check(load.locking(), events));
        notes.add("quotas and history " + new Usage(load.quotas().counts()));
        checks.put(
                "quotas are exact, and the history has each write",
                load.quotas().check());
        checks.put("every answer is within the contract", history.complaints());
    }
}
