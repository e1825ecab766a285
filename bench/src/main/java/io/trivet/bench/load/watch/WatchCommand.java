package io.trivet.bench.load.watch;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.driver.WithEtcd;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Kind;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.Meter;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.Usage;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Table;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/bench watch}. A turn measures the rate of events at full speed, and then their delay at a fixed rate of sets. */
@Command(
        name = "watch",
        description =
                "Measures how many events per second watchers of all keys receive, and how soon after a set's response.")
public final class WatchCommand extends Benchmark {

    private static final int KEYS = 10_000;
    private static final int WRITERS = 64;
    private static final int WARM_UP_WATCHERS = 10;

    /** How many sets the watchers may be behind at full speed, on average. */
    private static final int MAX_LAG = 64;

    @Mixin
    private WithEtcd systems = new WithEtcd();

    @Option(names = "--watchers", paramLabel = "1..9000", split = ",", description = "how many watchers")
    private List<Integer> watchers = List.of(1, 100, 1_000);

    @Option(names = "--rate", paramLabel = "1..100000", description = "sets per second while latency is measured")
    private int rate = 1_000;

    @Option(names = "--value-size", paramLabel = Keyspace.MIN_VALUE_BYTES + "..65536", description = "bytes of a value")
    private int valueBytes = 256;

    @Option(names = "--settle", paramLabel = "0..3600", description = WarmUp.HELP)
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..1000", description = "how many turns each system gets")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long each turn is measured")
    private Duration length = Duration.ofSeconds(10);

    @Option(names = "--warm-up", paramLabel = "0..3600", description = "seconds of warm-up with the same load")
    private Duration warmUp = Duration.ofSeconds(3);

    /**
     * @param perSecond the events of all watchers at full speed
     * @param delays from a set's response to its events at the fixed rate; empty if the system is too slow for that rate
     */
    private record Turn(double perSecond, Optional<Histogram> delays, Usage usage) {}

    /** The events of all watchers per second, and the nanoseconds from a set's response to each event. */
    private record Events(double perSecond, Histogram delays) {}

    @Override
    protected void measure(Driver driver) {
        out.println(describe());
        List<Contender<GrpcTarget>> contenders = systems.start(
                driver, () -> TrivetCluster.start(directory(), false), () -> EtcdCluster.start(directory()));
        for (Contender<GrpcTarget> contender : contenders) {
            driver.switchTo(contender);
            contender.warmUp(
                    new WarmUp(settle, out),
                    contender.name(),
                    time -> watch(contender, WARM_UP_WATCHERS, time, 0).delays().getTotalCount() / WARM_UP_WATCHERS);
        }
        for (int count : watchers) {
            report(count, driver.rounds(rounds, contenders, contender -> turn(contender, count)));
        }
    }

    @Override
    protected String verdict() {
        return "every watcher received every change, once and in order";
    }

    private Turn turn(Contender<GrpcTarget> contender, int count) {
        if (!warmUp.isZero()) {
            watch(contender, count, warmUp, 0);
        }
        try (Meter meter = new Meter(contender.target())) {
            Events fullSpeed = watch(contender, count, length, 0);
            boolean keepsUp = fullSpeed.perSecond() > (double) rate * count;
            Optional<Histogram> delays =
                    keepsUp ? Optional.of(watch(contender, count, length, rate).delays()) : Optional.empty();
            return new Turn(fullSpeed.perSecond(), delays, meter.read());
        }
    }

    /**
     * Writes for a while, and waits until every watcher has every event. Each system is used through its usual interface.
     *
     * @param rate sets per second; 0 for as many as the watchers keep up with
     */
    private Events watch(Contender<GrpcTarget> contender, int count, Duration time, int rate) {
        GrpcTarget target = contender.target();
        Ledger ledger = contender.ledger(new Keyspace(KEYS, valueBytes));
        boolean overGrpc = target instanceof EtcdCluster;
        try (EventDelays events = EventDelays.watch(contender.loop(), target, overGrpc, 0, count, ledger);
                Generator writers = new Generator(contender.loop(), target.connector(true), WRITERS, ledger, true)) {
            long start = System.nanoTime();
            Work sets = events.timing(Work.inOrder(Kind.SET, 0, KEYS), rate == 0 ? MAX_LAG : Integer.MAX_VALUE);
            writers.runOrFail(sets, Schedule.of(rate, WRITERS), time);
            events.awaitEvents();
            Histogram delays = events.drainDelays().afterResponse();
            return new Events(delays.getTotalCount() * 1e9 / (System.nanoTime() - start), delays);
        }
    }

    private void report(int count, Rounds<Turn> turns) {
        out.println(Table.line(count + " watchers: events a second", turns, Turn::perSecond, "%,.0f")
                + Table.ratio(turns, "trivet", "etcd", Turn::perSecond));
        for (String name : turns.systems()) {
            List<Histogram> delays = turns.of(name).stream()
                    .flatMap(turn -> turn.delays().stream())
                    .toList();
            String delay = delays.size() < rounds ? "too slow" : millis(delays, 50) + ", p99 " + millis(delays, 99);
            print("  %-7s from response to event at %,d sets a second: %s", name, rate, delay);
            Usage usage = turns.usage(name, Turn::usage);
            print("          peak memory of a node %d MiB; %s", usage.servers().peakMib(), usage.verdict());
        }
    }

    private static String millis(List<Histogram> delays, double percentile) {
        return Spread.of(delays, nanos -> nanos.getValueAtPercentile(percentile) / 1e6)
                        .toString("%.2f") + " ms";
    }

    /** Describes the measurement in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%s: %s watchers, values of %,d bytes, rounds: %d of %d s and %d s before, and up to %d s before the first",
                systems,
                watchers.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                valueBytes,
                rounds,
                length.toSeconds(),
                warmUp.toSeconds(),
                settle.toSeconds());
    }
}
