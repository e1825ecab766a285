package io.trivet.torture.archive;

import io.trivet.testing.Poll;
import io.trivet.torture.archive.Archive.Span;
import io.trivet.torture.archive.Archive.Timeline;
import io.trivet.torture.archive.Samples.Sample;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.workload.Futures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/**
 * The archive of a run: its archiver, the archiver's faults, samples of the cluster's store, and the checks. One thread
 * calls it.
 */
public final class Archiving implements AutoCloseable {
    private static final String GOES_ON = "the archiver outlasts the faults, and catches up";
    private static final String EQUAL = "extracts have the cluster's digest at their index";
    private static final String VERIFIED = "archive verify passes";
    private static final String COMPLETE = "gaps and timelines of the archive have a cause";

    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";
    private static final List<String> OFTEN = List.of("--interval", "500ms", "--base-every", "20s");
    private static final Duration SAMPLE_EVERY = Duration.ofSeconds(1);

    /** The approximate number of samples in a run, unless it is short. */
    private static final int SAMPLES = 30;

    private static final int MIN_SAMPLES = 8;

    /** The level from which a token can have {@code backup}. */
    private static final Pattern DIGESTS = Pattern.compile("([0-9]+) digests? compared");

    private final LocalCluster cluster;
    private final Archive archive;
    private final Archiver archiver;
    private final ArchiverFaults faults;
    private final Samples samples;
    private final Extracts extracts;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Future<?> striking;
    private final Future<?> sampling;
    private final Map<String, List<String>> checks = new LinkedHashMap<>();
    private volatile boolean isOver;

    /**
     * Begins to archive a cluster that is ready. The archiver gets {@code TRIVET_JAVA_OPTS}, and so a sabotage; the other commands do not.
     *
     * @param length of the run
     */
    public Archiving(LocalCluster cluster, Path directory, Duration length, Random random) {
        this.cluster = cluster;
        archive = new Archive(directory, Map.of("TRIVET_JAVA_OPTS", QUICK_START));
        samples = new Samples(archive.file("samples"));
        extracts = new Extracts(archive, cluster.nodes().get(0).clock().isEmpty());
        String javaOptions = QUICK_START + " " + Objects.toString(System.getenv("TRIVET_JAVA_OPTS"), "");
        archiver = new Archiver(archive, options(), Map.of("TRIVET_JAVA_OPTS", javaOptions));
        faults = new ArchiverFaults(archive, archiver, random);
        striking = threads.submit(() -> faults.run(() -> isOver));
        Duration share = length.dividedBy(SAMPLES);
        sampling = threads.submit(() -> sample(share.compareTo(SAMPLE_EVERY) > 0 ? share : SAMPLE_EVERY));
    }

    /** All nodes, and a token that may only back up. */
    private List<String> options() {
        List<String> options = new ArrayList<>(cluster.nodes().get(0).endpoint());
        int tokenFile = options.indexOf("--token-file") + 1;
        if (tokenFile > 0) {
            cluster.awaitRaisedLevel(Duration.ofMinutes(1));
            Object wanted = Map.of("allow", List.of(Map.of("access", "backup")));
            String token = cluster.operator()
                    .call("a token for the archiver", node -> node.post("/v1/auth/tokens", wanted))
                    .json()
                    .path("token")
                    .asText();
            options.set(
                    tokenFile,
                    Unchecked.get(() -> Files.writeString(archive.file("token"), token))
                            .toString());
        }
        for (NodeProcess node : cluster.others(cluster.nodes().get(0))) {
            options.addAll(List.of("--endpoint", node.http().toString()));
        }
        options.addAll(OFTEN);
        return options;
    }

    private void sample(Duration pause) {
        for (int turn = 0; !isOver; turn++) {
            samples.take(cluster.nodes().get(turn % cluster.nodes().size()));
            for (Duration waited = Duration.ZERO;
                    waited.compareTo(pause) < 0 && !isOver;
                    waited = waited.plus(SAMPLE_EVERY)) {
                Poll.pause(SAMPLE_EVERY);
            }
        }
    }

    /** Waits for the first base. The nodes must serve their log. */
    public void awaitBase() {
        Poll.until("the archive has a base", Operator.TIMEOUT, () -> {
            archiver.requireAlive();
            return archive.stored().stream()
                    .anyMatch(object -> object.toString().endsWith(".trivet.age"));
        });
    }

    /**
     * Stops the archiver's faults, once each kind has been injected and there are enough samples. The clients must
     * still be writing.
     */
    public void endFaults() {
        attempt(GOES_ON, () -> {
            try {
                Poll.until(
                        "the archiver has had its faults, and the nodes have sent backups",
                        Operator.TIMEOUT,
                        () -> (faults.haveStruck() && samples.all().size() >= MIN_SAMPLES) || striking.isDone());
            } finally {
                isOver = true;
                Futures.awaitStopped(List.of(striking, sampling));
            }
        });
    }

    /**
     * Checks the archive, after the clients have stopped.
     *
     * @param maxTimelines one, and one more for each restore, takeover and rollback
     * @param notes receives the figures
     * @return the violations of each check
     */
    public Map<String, List<String>> check(long maxTimelines, List<String> notes) {
        List<Sample> underLoad = samples.all();
        attempt(GOES_ON, () -> {
            Poll.until("the archive ends where the cluster does", Operator.TIMEOUT, this::hasCaughtUp);
            archiver.stop();
        });
        attempt(EQUAL, () -> {
            List<Timeline> timelines = archive.list();
            checkCauses(timelines, maxTimelines, notes);
            extracts.compareSome(underLoad, timelines);
            timelines.forEach(extracts::requireRefusal);
        });
        violations(EQUAL).addAll(extracts.violations());
        notes.add("archive: " + faults + ", " + extracts);
        attempt(VERIFIED, () -> {
            int digests = DIGESTS.matcher(archive.verify())
                    .results()
                    .mapToInt(found -> Integer.parseInt(found.group(1)))
                    .sum();
            notes.add("archive: verify has compared " + digests + " bases with the log before them");
        });
        if (checks.values().stream().allMatch(List::isEmpty)) {
            Unchecked.run(() -> LocalCluster.deleteTree(archive.file("samples")));
        }
        return checks;
    }

    /** Leases keep expiring without clients, so the archive may already be past a backup by the time it contains it. */
    private boolean hasCaughtUp() {
        Backup last = Poll.untilPresent(
                "a backup of the leader",
                Operator.TIMEOUT,
                () -> cluster.leader().flatMap(samples::take));
        Timeline timeline = Poll.untilPresent("the archive has " + last, Operator.TIMEOUT, () -> find(last));
        return extracts.compareLatest(last, timeline);
    }

    private Optional<Timeline> find(Backup backup) {
        archiver.requireAlive();
        return archive.stored().isEmpty() ? Optional.empty() : Extracts.timelineOf(backup, archive.list());
    }

    private void checkCauses(List<Timeline> timelines, long maxTimelines, List<String> notes) {
        List<Span> gaps =
                timelines.stream().flatMap(timeline -> timeline.gaps().stream()).toList();
        List<String> logLines = cluster.nodes().stream()
                .flatMap(node -> node.logLines().stream())
                .toList();
        violations(COMPLETE).addAll(Gaps.unexplained(gaps, logLines));
        if (timelines.size() > maxTimelines) {
            violations(COMPLETE)
                    .add("there are more timelines than restores, takeovers and rollbacks explain: "
                            + timelines.stream().map(Timeline::id).toList());
        }
        notes.add(String.format(
                Locale.ROOT,
                "archive: %d timelines, %d bases, %,d log indexes in ranges, %,d in %d gaps",
                timelines.size(),
                timelines.stream().mapToInt(Timeline::bases).sum(),
                timelines.stream()
                        .mapToLong(timeline -> indexes(timeline.ranges()))
                        .sum(),
                indexes(gaps),
                gaps.size()));
    }

    private static long indexes(List<Span> spans) {
        return spans.stream()
                .mapToLong(span -> span.to().index() - span.from().index())
                .sum();
    }

    private void attempt(String check, Runnable step) {
        List<String> violations = violations(check);
        try {
            step.run();
        } catch (IllegalStateException e) {
            violations.add(e.getMessage() + (check.equals(GOES_ON) ? "\nsee " + archive.file("archiver.log") : ""));
        }
    }

    private List<String> violations(String check) {
        return checks.computeIfAbsent(check, any -> new ArrayList<>());
    }

    @Override
    public void close() {
        isOver = true;
        threads.shutdownNow();
        Poll.until("the archiver's faults have ended", Operator.TIMEOUT, striking::isDone); // or one could restart it
        archiver.close();
    }
}
