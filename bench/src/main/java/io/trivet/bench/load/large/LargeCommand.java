package io.trivet.bench.load.large;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.cluster.TrivetEndpoints;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.driver.WithEtcd;
import io.trivet.bench.load.large.LargeStore.Plan;
import io.trivet.bench.load.large.LargeStore.Turn;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Figures;
import io.trivet.bench.load.report.Report;
import io.trivet.bench.load.report.Table;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench large}: goes through the {@link Phase}s, and then saves and restores each store. In each phase the systems take turns. A
 * phase is printed when it has finished.
 */
@Command(
        name = "large",
        description = "Fills a store with large objects, then reads, lists, counts and updates them as Kubernetes does;"
                + " also reports write amplification, and times a save and a restore.")
public final class LargeCommand extends Benchmark {
    private static final int MIN_OBJECTS = 1_000;
    private static final int WARM_UP_BYTES = 30 << 20;

    @Mixin
    private WithEtcd systems = new WithEtcd();

    @Option(
            names = "--objects",
            paramLabel = MIN_OBJECTS + "..20000000",
            description = "how many; each node needs twice their size on disk")
    private int objects = 150_000;

    @Option(names = "--value-size", paramLabel = "8..262144", description = "bytes of an object")
    private int valueBytes = 6_000;

    @Option(names = "--batch", paramLabel = "1..100", description = "how many objects one transaction creates")
    private int batch = 1;

    @Option(
            names = "--update-every",
            paramLabel = "1..1000",
            description = "of how many objects one is updated before the earlier pages are read")
    private int updateEvery = 2;

    @Option(
            names = "--churn",
            paramLabel = "0..2147483647",
            description = "how many updates, with compactions between, end the run; as many as objects by default")
    private int churn = -1;

    @Option(
            names = "--backups",
            paramLabel = "0..100",
            description = "how often each system is saved, and restored on one node, at the end")
    private int backups = 1;

    @Option(names = "--settle", paramLabel = "0..3600", description = WarmUp.HELP + "; it uses few objects")
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..100", description = "in how many turns each system does each phase")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long a turn of reads lasts")
    private Duration length = Duration.ofSeconds(3);

    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            converter = TrivetEndpoints.Address.class,
            description = "as for run, without TLS. It writes under /registry/pods/, which must be empty, and compacts")
    private List<URI> endpoints = List.of();

    private final StringBuilder printed = new StringBuilder();

    @Override
    public void complete() {
        churn = churn < 0 ? objects : churn;
        if (endpoints.stream().anyMatch(endpoint -> endpoint.getScheme().equals("https"))) {
            throw new UsageException("large speaks no TLS, so --endpoints takes only http://");
        }
    }

    @Override
    protected void measure(Driver driver) throws IOException {
        out.println(describe());
        List<Contender<GrpcTarget>> contenders = systems.start(
                driver,
                () -> endpoints.isEmpty() ? TrivetCluster.start(directory(), false) : new TrivetEndpoints(endpoints),
                () -> EtcdCluster.start(directory()));
        Plan plan = new Plan(objects, valueBytes, batch, updateEvery, churn, rounds, length);
        Map<Contender<GrpcTarget>, LargeStore> stores = new LinkedHashMap<>();
        for (Contender<GrpcTarget> contender : contenders) {
            driver.switchTo(contender);
            contender.warmUp(new WarmUp(settle, out), contender.name(), time -> allPhases(contender));
            stores.put(contender, new LargeStore(contender, plan));
        }
        Function<Contender<GrpcTarget>, LargeStore> store = contender -> Objects.requireNonNull(stores.get(contender));
        Map<Phase, Rounds<Figures>> phases = new EnumMap<>(Phase.class);
        for (Phase phase : Phase.values()) {
            if (phase != Phase.CHURN || churn > 0) {
                Rounds<Turn> turns = driver.rounds(
                        rounds, contenders, next -> store.apply(next).turn(phase));
                Rounds<Figures> figures = turns.map(turn -> Figures.of(turn.measured()));
                phases.put(phase, figures);
                show(Table.of(phase, figures));
                turns.systems().forEach(system -> printAmplification(system, turns.of(system)));
            }
        }
        show(contenders.size() > 1 ? Table.ratios(phases) : "");
        Path scratch = directory().resolve("backup");
        Rounds<BackupTimes> times = driver.rounds(
                backups, contenders, next -> BackupTimes.measure(driver, next, store.apply(next), scratch));
        if (backups > 0) {
            show(BackupTimes.table(times));
        }
        Report.ofComparison(phases, Map.of("backups", times), printed.toString())
                .write(directory(), describe(), driver.violations(), out);
    }

    /** Runs every phase once with few objects, and returns the number of requests. */
    private long allPhases(Contender<GrpcTarget> contender) {
        LargeStore few = new LargeStore(contender, warmUpPlan());
        long requests = Stream.of(Phase.values())
                .mapToLong(phase -> few.turn(phase).measured().load().responses())
                .sum();
        few.pods().deleteAll();
        return requests;
    }

    private void printAmplification(String system, List<Turn> turns) {
        long sent = turns.stream().mapToLong(Turn::sentBytes).sum();
        long written = turns.stream().mapToLong(Turn::diskBytes).sum();
        if (sent > 0 && written > 0) {
            show(String.format(Locale.ROOT, "  write amplification of %s: %.2f%n", system, (double) written / sent));
        }
    }

    /** Prints a part of the result, and keeps it for the report. */
    private void show(String text) {
        out.print(text);
        printed.append(text);
    }

    /** Describes the run in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%s: %,d objects of %,d bytes (%.1f GB), %d turns in each phase, after up to %d s",
                systems,
                objects,
                valueBytes,
                (double) objects * valueBytes / 1e9,
                rounds,
                settle.toSeconds());
    }

    /** Returns the small plan that a system repeats during its warm-up. */
    private Plan warmUpPlan() {
        int few =
                Math.max(MIN_OBJECTS, Math.min(objects, WARM_UP_BYTES / Math.max(valueBytes, WARM_UP_BYTES / 10_000)));
        return new Plan(few, valueBytes, batch, updateEvery, few, 1, Duration.ofSeconds(1));
    }
}
