package io.trivet.bench.load.archive;

import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.archive.ArchivedCluster.Turn;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Load;
import io.trivet.bench.load.driver.Measured;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Figures;
import io.trivet.bench.load.report.Table;
import io.trivet.testing.Poll;
import io.trivet.torture.archive.Archive;
import io.trivet.torture.archive.Archive.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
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
public final class ArchiveCommand extends Benchmark {
    private static final String ARCHIVED = "archived";
    private static final String PLAIN = "plain";
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Duration FIRST_BASE = Duration.ofHours(1);

    @Option(
            names = "--keys",
            paramLabel = "2..100000000",
            description = "how many keys, preloaded and chosen uniformly")
    private int keys = 100_000;

    @Option(
            names = "--value-size",
            paramLabel = Keyspace.MIN_VALUE_BYTES + "..1048576",
            description = "bytes of a value")
    private int valueBytes = 256;

    @Option(names = "--clients", paramLabel = "1..10000", description = "how many clients, each with one set at a time")
    private int clients = 64;

    @Option(names = "--interval", paramLabel = "1..3600", description = "seconds between the archiver's uploads")
    private Duration interval = Duration.ofSeconds(10);

    @Option(names = "--settle", paramLabel = "0..3600", description = WarmUp.HELP)
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..100", description = "how many turns each cluster has")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long a turn lasts")
    private Duration length = Duration.ofSeconds(20);

    @Option(names = "--alone", description = "leaves out the cluster without an archiver")
    private boolean isAlone;

    private Duration lastRest = Duration.ZERO;

    @Override
    protected void measure(Driver driver) {
        print(
                "sets, %d clients, %,d keys, values of %,d bytes (%.2f GB), %d turns of %d s",
                clients, keys, valueBytes, (double) keys * valueBytes / 1e9, rounds, length.toSeconds());
        String options = System.getenv().getOrDefault("TRIVET_JAVA_OPTS", "") + " -Dtrivet.progress=true";
        Archive archive = new Archive(directory().resolve("archive"), Map.of("TRIVET_JAVA_OPTS", options));
        Contender<TrivetCluster> nodes = start(driver, ARCHIVED);
        archive(driver, nodes, archive);
        long revision = nodes.target().revision();
        Timeline timeline = archive.list().get(0);
        print("archive: %d bases, %d gaps", timeline.bases(), timeline.gaps().size());
        long bytesOfSet = valueBytes + (long) keyspace().key(0).length;
        long storedKeys = keys + 1L; // a new cluster gets a first key
        driver.stopAll();
        new ReplaySpeed(archive, storedKeys, bytesOfSet, out, nodes::violation).measure(timeline, revision);
    }

    private Keyspace keyspace() {
        return new Keyspace(keys, valueBytes);
    }

    private Contender<TrivetCluster> start(Driver driver, String name) {
        Contender<TrivetCluster> nodes =
                driver.start(name, () -> TrivetCluster.start(directory().resolve(name), false));
        print("wrote every key in %.1f s", nodes.fill(keyspace(), second -> {}).seconds());
        return nodes;
    }

    private Load sets(Contender<TrivetCluster> nodes) {
        LongFunction<Work> work = seed -> Work.random(Mix.SET, keys, seed);
        return new Load(
                nodes.target().connector(true), clients, nodes.ledger(keyspace()), true, work, Schedule.closedLoop());
    }

    private Measured write(Contender<TrivetCluster> nodes, Duration time) {
        return nodes.measure(sets(nodes), Duration.ZERO, time, second -> {});
    }

    /**
     * Runs the archiver, and the turns. Both clusters get equal times under load and idle, in which their stores
     * compact.
     */
    private void archive(Driver driver, Contender<TrivetCluster> nodes, Archive archive) {
        Instant start = Instant.now();
        try (ArchivedCluster archived = new ArchivedCluster(nodes, archive, interval)) {
            Duration loaded = firstBase(nodes, archived, start);
            nodes.warmUp(new WarmUp(settle, out), "with the archiver", sets(nodes));
            archived.catchUp();
            List<Contender<TrivetCluster>> clusters = new ArrayList<>(List.of(nodes));
            if (!isAlone) {
                Contender<TrivetCluster> plain = start(driver, PLAIN);
                write(plain, loaded);
                plain.warmUp(new WarmUp(settle, out), "without the archiver", sets(plain));
                clusters.add(plain);
            }
            Rounds<Turn> turns = driver.rounds(rounds, clusters, next -> turn(next, archived));
            driver.switchTo(nodes);
            archived.awaitRestorable();
            report(turns, archived);
        }
    }

    /** Writes until the archive has a base, and returns how long the load has lasted. */
    private Duration firstBase(Contender<TrivetCluster> nodes, ArchivedCluster archived, Instant start) {
        List<LoadResult> steps = new ArrayList<>();
        Duration step = length.compareTo(STEP) < 0 ? length : STEP;
        Poll.until("the archive has a base", FIRST_BASE, () -> {
            steps.add(write(nodes, step).load());
            return archived.hasBase();
        });
        Stored base =
                archived.objects().stream().filter(Stored::isBase).findAny().orElseThrow();
        print(
                "first base: after %.1f s, under %,.0f sets a second; the archiver's CPU time %.1f s, peak memory %d MiB",
                seconds(Duration.between(start, base.appeared())),
                Spread.of(steps, LoadResult::throughput).median(),
                seconds(archived.figures().cpu()),
                archived.figures().peakKib() / 1024);
        archived.catchUp();
        List<Stored> log =
                archived.objects().stream().filter(object -> !object.isBase()).toList();
        print(
                "  worst delay of the log meanwhile, with the archiver's start: %.1f s",
                seconds(Stored.worstDelay(log, start)));
        return step.multipliedBy(steps.size());
    }

    /** The plain cluster rests as long as the archiver has needed to catch up after its turn. */
    private Turn turn(Contender<TrivetCluster> nodes, ArchivedCluster archived) {
        Turn turn;
        if (nodes.name().equals(ARCHIVED)) {
            turn = archived.turn(() -> write(nodes, length));
            lastRest = turn.rest();
        } else {
            turn = new Turn(write(nodes, length), lastRest, Duration.ZERO, Duration.ZERO);
            Poll.pause(lastRest);
        }
        print("  %-8s %,9.0f sets a second", nodes.name(), turn.sets().load().throughput());
        return turn;
    }

    private void report(Rounds<Turn> turns, ArchivedCluster archived) {
        Rounds<Figures> sets = turns.map(turn -> Figures.of(turn.sets()));
        out.print(Table.of("sets", sets));
        sets.ratio(ARCHIVED, PLAIN, Figures::throughput)
                .ifPresent(ratio -> print("sets keep %s of their rate", ratio.toString("%.2f")));
        Spread micros = turns.spread(ARCHIVED, turn -> turn.sets().microsPerResponse(seconds(turn.archiverCpu())));
        print(
                "archiver: %s us of CPU time a set, worst delay %.1f s, peak memory %d MiB",
                micros.toString("%.1f"),
                turns.spread(ARCHIVED, turn -> seconds(turn.worstDelay())).max(),
                archived.figures().peakKib() / 1024);
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }
}
