package io.trivet.bench.load.archive;

import io.trivet.bench.load.archive.ArchivedCluster.Turn;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.measure.Measurement;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.Usage;
import io.trivet.testing.Poll;
import io.trivet.torture.archive.Archive.Timeline;
import io.trivet.torture.archive.Archive;
import io.trivet.torture.cluster.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench archive}: an archiver takes its first base under load. Then its cluster takes turns with one that has no archiver, as in
 * {@code bin/bench compare}. With a single cluster, the archiver would have to catch up after each turn without it. In the end the archive
 * is replayed, with no node running.
 */
@Command(
        name = "archive",
        description = "Measures sets with and without trivet archive run, its delay and memory, and the replay of its"
                + " archive, which is an encrypted directory.")
public final class ArchiveCommand extends Measurement {
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Duration FIRST_BASE = Duration.ofHours(1);

    @Option(
            names = "--keys",
            paramLabel = "2..100000000",
            description = "how many keys, preloaded and chosen uniformly")
    private int keys = 100_000;

    @Option(
            names = "--value-size",
            paramLabel = Keyspace.SHORTEST_VALUE + "..1048576",
            description = "bytes of a value")
    private int valueBytes = 256;

    @Option(names = "--clients", paramLabel = "1..10000", description = "how many clients, each with one set at a time")
    private int clients = 64;

    @Option(names = "--interval", paramLabel = "1..3600", description = "seconds between the archiver's uploads")
    private Duration interval = Duration.ofSeconds(10);

    @Option(names = "--settle", paramLabel = "0..3600", description = Settling.HELP)
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..100", description = "how many turns each cluster has")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long a turn lasts")
    private Duration length = Duration.ofSeconds(20);

    @Option(names = "--alone", description = "leaves out the cluster without an archiver")
    private boolean isAlone;

    private final List<String> violations = new ArrayList<>();

    @Override
    protected boolean measure() throws IOException {
        Files.createDirectories(report());
        out.printf(
                Locale.ROOT,
                "sets, %d clients, %,d keys, values of %,d bytes (%.2f GB), %d turns of %d s%n",
                clients,
                keys,
                valueBytes,
                (double) keys * valueBytes / 1e9,
                rounds,
                length.toSeconds());
        String options = System.getenv().getOrDefault("TRIVET_JAVA_OPTS", "") + " -Dtrivet.progress=true";
        Archive archive = new Archive(report().resolve("archive"), Map.of("TRIVET_JAVA_OPTS", options));
        long revision;
        long storedKeys;
        try (LoadedCluster cluster = start("archived")) {
            fill(cluster);
            archive(cluster, archive);
            revision = cluster.revision();
            storedKeys = cluster.keys();
            violations.addAll(cluster.violations());
        }
        Timeline timeline = archive.list().get(0);
        out.printf(
                Locale.ROOT,
                "archive: %d bases, %d gaps%n",
                timeline.bases(),
                timeline.gaps().size());
        long bytesOfSet = valueBytes + (long) keyspace().key(0).length;
        violations.addAll(new ReplaySpeed(archive, storedKeys, bytesOfSet, out).measure(timeline, revision));
        violations.forEach(violation -> out.println("WRONG: " + violation));
        out.println(violations.isEmpty() ? "every answer was right" : "an answer was WRONG");
        return violations.isEmpty();
    }

    private Keyspace keyspace() {
        return new Keyspace(keys, valueBytes);
    }

    private LoadedCluster start(String name) {
        return new LoadedCluster(report().resolve(name), keyspace(), clients);
    }

    private void fill(LoadedCluster cluster) {
        out.printf(Locale.ROOT, "wrote every key in %.1f s%n", cluster.fill().seconds());
    }

    private void archive(LoadedCluster cluster, Archive archive) {
        Instant start = Instant.now();
        try (ArchivedCluster archived = new ArchivedCluster(cluster, archive, interval)) {
            Duration loaded = firstBase(cluster, archived, start);
            cluster.settle(new Settling("with the archiver", settle, out));
            archived.catchUp();
            List<Turn> turns = isAlone ? alone(archived) : compare(cluster, archived, loaded);
            archived.awaitRestorable();
            out.printf(
                    Locale.ROOT,
                    "sets a second with the archiver: %s%narchiver: %s us of CPU time a set, worst delay %.1f s, peak memory %d MiB%n",
                    spread(turns, turn -> turn.sets().load().throughput()).toString("%,.0f"),
                    spread(turns, ArchiveCommand::archiverMicros).toString("%.1f"),
                    spread(turns, turn -> seconds(turn.worstDelay())).most(),
                    archived.figures().peakKib() / 1024);
        }
    }

    /** Returns how long the load has lasted. */
    private Duration firstBase(LoadedCluster cluster, ArchivedCluster archived, Instant start) {
        List<LoadResult> steps = new ArrayList<>();
        Duration step = length.compareTo(STEP) < 0 ? length : STEP;
        Poll.until("the archive has a base", FIRST_BASE, () -> {
            steps.add(cluster.turn(step).load());
            return archived.hasBase();
        });
        Stored base =
                archived.objects().stream().filter(Stored::isBase).findAny().orElseThrow();
        out.printf(
                Locale.ROOT,
                "first base: after %.1f s, under %,.0f sets a second; the archiver's CPU time %.1f s, peak memory %d MiB%n",
                seconds(Duration.between(start, base.appeared())),
                spread(steps, LoadResult::throughput).median(),
                seconds(archived.figures().cpu()),
                archived.figures().peakKib() / 1024);
        archived.catchUp();
        List<Stored> log =
                archived.objects().stream().filter(object -> !object.isBase()).toList();
        out.printf(
                Locale.ROOT,
                "  worst delay of the log meanwhile, with the archiver's start: %.1f s%n",
                seconds(Stored.worstDelay(log, start)));
        return step.multipliedBy(steps.size());
    }

    private List<Turn> alone(ArchivedCluster archived) {
        List<Turn> turns = new ArrayList<>();
        while (turns.size() < rounds) {
            turns.add(turn(archived));
        }
        return turns;
    }

    /** Both clusters get the same times of load and of rest, in which their stores compact. */
    private List<Turn> compare(LoadedCluster cluster, ArchivedCluster archived, Duration loaded) {
        List<Turn> turns = new ArrayList<>();
        List<Measured> without = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        archived.send(Signal.STOP);
        try (LoadedCluster plain = start("plain")) {
            fill(plain);
            plain.turn(loaded);
            plain.settle(new Settling("without the archiver", settle, out));
            while (turns.size() < rounds) {
                plain.nodes().send(Signal.STOP);
                archived.send(Signal.CONT);
                cluster.nodes().awaitReady();
                Turn turn = turn(archived);
                archived.send(Signal.STOP);
                plain.nodes().send(Signal.CONT);
                plain.nodes().awaitReady();
                Measured other = plain.turn(length);
                out.println("  without: " + describe(other));
                Poll.pause(turn.rest());
                turns.add(turn);
                without.add(other);
                ratios.add(100 * turn.sets().load().throughput() / other.load().throughput());
            }
            violations.addAll(plain.violations());
        }
        archived.send(Signal.CONT);
        cluster.nodes().awaitReady();
        out.println("with the archiver, "
                + Usage.sum(turns.stream().map(turn -> turn.sets().usage()).toList())
                        .verdict());
        out.println("without it, "
                + Usage.sum(without.stream().map(Measured::usage).toList()).verdict());
        out.println("sets keep " + Spread.of(ratios).toString("%.0f") + " % of their rate");
        out.println("sets a second without the archiver: "
                + spread(without, other -> other.load().throughput()).toString("%,.0f"));
        return turns;
    }

    private Turn turn(ArchivedCluster archived) {
        Turn turn = archived.turn(length);
        out.printf(
                Locale.ROOT,
                "  with:    %s, archiver %.1f us; worst delay %.1f s%n",
                describe(turn.sets()),
                archiverMicros(turn),
                seconds(turn.worstDelay()));
        return turn;
    }

    private static String describe(Measured sets) {
        LoadResult load = sets.load();
        return String.format(
                Locale.ROOT,
                "%,.0f sets a second, %d failed, p99 %.1f ms; CPU time a set: nodes %.1f us",
                load.throughput(),
                load.errors().values().stream().mapToLong(Long::longValue).sum(),
                load.millis(99),
                sets.usage().servers().cpuSeconds() * 1e6 / load.answered());
    }

    private static double archiverMicros(Turn turn) {
        return seconds(turn.archiverCpu()) * 1e6 / turn.sets().load().answered();
    }

    private static <T> Spread spread(List<T> all, ToDoubleFunction<T> figure) {
        return Spread.of(all.stream().map(figure::applyAsDouble).toList());
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }
}
