package io.trivet.bench.load.pair;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A new cluster of each build. One thread runs the clients of all, so that none has a better place on the machine. */
final class Round implements AutoCloseable {
    /** Followers work on after a write is acknowledged, and would delay the next cluster's turn. */
    private static final long PAUSE_AFTER_WRITES_NANOS = 1_000_000;

    /** From this share of a cluster's CPU time on, its JIT compilers delay the requests of all clusters. */
    private static final double BUSY_COMPILERS = 0.2;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("pair", true), EpollIoHandler.newFactory());
    private final Map<Integer, Cluster> clusters = new ConcurrentSkipListMap<>();
    private final Random random = new Random();

    /** Starts the clusters at the same time, so that they are equally old. Each has a numbered directory. */
    void start(List<Build> builds, Path directory, int members, List<String> wrapper) {
        atOnce(
                IntStream.range(0, builds.size()).boxed().toList(),
                i -> clusters.put(
                        i, new Cluster(builds.get(i), directory.resolve("cluster" + (i + 1)), members, wrapper)));
    }

    /** Repeats some lines until no cluster's JIT compilers are busy. Returns false if the time is up before that. */
    boolean settle(List<Line> lines, Duration limit) {
        long start = System.nanoTime();
        for (int done = 0; System.nanoTime() - start < limit.toNanos(); done++) {
            Line line = lines.get(done % lines.size());
            if (measure(line).stream().noneMatch(figures -> isCompiling(line, figures)) && done + 1 >= lines.size()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isCompiling(Line line, Map<Figure, Double> figures) {
        double compilers = figures.getOrDefault(Figure.COMPILER_SECONDS, 0.0);
        double requests = figures.getOrDefault(Figure.CPU_MICROS, 0.0) / 1e6 * line.operations();
        return compilers >= BUSY_COMPILERS * (compilers + requests);
    }

    /** Returns the figures of each build. */
    List<Map<Figure, Double>> measure(Line line) {
        atOnce(clusters.values(), cluster -> cluster.ledger(line));
        long seed = random.nextLong();
        List<Trial> trials = new ArrayList<>();
        try {
            clusters.values().forEach(cluster -> trials.add(new Trial(group.next(), cluster, line, seed)));
            rotate(trials, line, line.warmUpTurns());
            trials.forEach(Trial::endWarmUp);
            trials.forEach(Trial::startClocks);
            rotate(trials, line, line.turns());
            trials.forEach(Trial::stopClocks);
            List<Map<Figure, Double>> figures =
                    trials.stream().map(Trial::figures).toList();
            trials.forEach(trial -> trial.check(seed));
            return figures;
        } finally {
            trials.forEach(Trial::close);
        }
    }

    private void rotate(List<Trial> trials, Line line, int turns) {
        List<Trial> order = new ArrayList<>(trials);
        for (int turn = 0; turn < turns; turn++) {
            Collections.shuffle(order, random);
            for (Trial trial : order) {
                trial.takeTurn();
                if (line.workload().writes()) {
                    LockSupport.parkNanos(PAUSE_AFTER_WRITES_NANOS);
                }
            }
        }
    }

    List<String> violations() {
        return clusters.values().stream()
                .flatMap(cluster -> cluster.violations().stream())
                .toList();
    }

    /** Gives each item a thread, and waits for all, also if one fails. */
    private static <T> void atOnce(Collection<T> items, Consumer<T> action) {
        try {
            CompletableFuture.allOf(items.stream()
                            .map(item -> CompletableFuture.runAsync(
                                    () -> action.accept(item), task -> new Thread(task).start()))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        atOnce(clusters.values(), Cluster::close);
    }
}
