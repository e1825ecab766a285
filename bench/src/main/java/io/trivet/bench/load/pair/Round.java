package io.trivet.bench.load.pair;

import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Futures;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.measure.Allocations;
import io.trivet.bench.load.measure.Usage;
import io.trivet.bench.load.measure.WarmUp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A new cluster of each build. They run side by side, and their turns are too short for freezing. */
final class Round implements AutoCloseable {
    /** Followers work on after a write is acknowledged, and would delay the next cluster's turn. */
    private static final long PAUSE_AFTER_WRITES_NANOS = 1_000_000;

    /** From this share of a cluster's CPU time on, its JIT compilers delay the requests of all clusters. */
    private static final double BUSY_COMPILERS = 0.2;

    private static final Duration START_TIMEOUT = Duration.ofHours(1);

    private final Driver driver;
    private final List<Cluster> clusters;
    private final Random random = new Random();

    /** The running members of a build, with a counter of each member's allocations, if they are on loopback. */
    record Cluster(Contender<GrpcTarget> contender, List<Allocations> allocations) {}

    /** Starts the clusters at the same time, so that they are equally old. Each has a numbered directory. */
    Round(Driver driver, List<Build> builds, Path directory, Machines machines) {
        this.driver = driver;
        driver.neverFreeze();
        clusters = atOnce(builds.size(), i -> {
            Build build = builds.get(i);
            Path own = directory.resolve("cluster" + (i + 1));
            Contender<GrpcTarget> contender = driver.start(build.name(), () -> build.start(own, machines));
            // A JVM accepts local JMX connections only from its own network namespace.
            return new Cluster(contender, machines.areApart() ? List.of() : Allocations.of(contender.target()));
        });
    }

    /** Repeats some lines, each at least once, until no cluster's JIT compilers are busy. */
    void warmUp(WarmUp warmUp, List<Line> lines) {
        Queue<Line> rotation = new ArrayDeque<>(lines);
        long requests = lines.stream().mapToLong(Line::operations).sum();
        warmUp.run("  the coldest cluster", new WarmUp.Goal(BUSY_COMPILERS, requests), length -> {
            long start = System.nanoTime();
            Line line = rotation.remove();
            rotation.add(line);
            List<Trial.Result> results = measure(line);
            double seconds = (System.nanoTime() - start) / 1e9;
            Usage coldest = results.stream()
                    .map(result -> new Usage(seconds, Map.of("nodes", result.cost())))
                    .max(Comparator.comparingDouble(Usage::compilerShare))
                    .orElseThrow();
            return new WarmUp.Step(coldest, line.operations());
        });
    }

    /** Delays the packets between each cluster's members from now on. */
    void delay(Duration roundTrip) {
        clusters.forEach(cluster -> cluster.contender().target().delay(roundTrip));
    }

    /** Returns the result of each build. */
    List<Trial.Result> measure(Line line) {
        List<Ledger> ledgers = atOnce(clusters.size(), i -> fill(clusters.get(i).contender(), line));
        long seed = random.nextLong();
        List<Trial> trials = new ArrayList<>();
        try {
            for (int i = 0; i < clusters.size(); i++) {
                trials.add(new Trial(clusters.get(i), ledgers.get(i), line, seed));
            }
            rotate(trials, line, line.warmUp());
            trials.forEach(Trial::endWarmUp);
            trials.forEach(Trial::startClocks);
            rotate(trials, line, line.measured());
            trials.forEach(Trial::stopClocks);
            List<Trial.Result> results = trials.stream().map(Trial::result).toList();
            trials.forEach(trial -> trial.finish(seed));
            return results;
        } finally {
            trials.forEach(Trial::close);
        }
    }

    private void rotate(List<Trial> trials, Line line, Traffic.Turns turns) {
        List<Trial> order = new ArrayList<>(trials);
        for (int turn = 0; turn < turns.count(); turn++) {
            Collections.shuffle(order, random);
            for (Trial trial : order) {
                trial.takeTurn(turns.operationsEach());
                if (line.workload().writes()) {
                    LockSupport.parkNanos(PAUSE_AFTER_WRITES_NANOS);
                }
            }
        }
    }

    /** Writes the keys of a line, if it needs them and no earlier line has. */
    private static Ledger fill(Contender<GrpcTarget> contender, Line line) {
        Ledger ledger = contender.ledger(line.workload().keyspace(line));
        if (line.workload().needsRecords() && ledger.writtenKeys() == 0) {
            Connector grpc = contender.target().channels().connector(true);
            try (Generator generator = new Generator(contender.loop(), grpc, 1, ledger, true)) {
                generator.fill(ledger.keyspace().atOnce(), second -> {});
            }
        }
        return ledger;
    }

    /** Runs a task for each number on its own thread, and waits for all, also if one fails. */
    private static <R> List<R> atOnce(int count, IntFunction<R> task) {
        List<CompletableFuture<R>> results = IntStream.range(0, count)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> task.apply(i), work -> new Thread(work).start()))
                .toList();
        Futures.await(
                CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)), START_TIMEOUT, "ready clusters");
        return results.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public void close() {
        clusters.forEach(cluster -> cluster.allocations().forEach(Allocations::close));
        driver.stopAll();
    }
}
