package io.trivet.bench.load.pair;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Turns;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.CpuClock;
import io.trivet.bench.load.measure.ThreadKind;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.bench.load.watch.EventDelays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** One line on one cluster: its clients, and what their turns cost. Used by one thread. */
final class Trial implements AutoCloseable {
    private static final int READ_BACK = 30;

    /** A ratio of shorter lags would only compare the order in which the client reads its sockets. */
    private static final double LEAST_LAG_MILLIS = 0.1;

    private final EventLoop loop;
    private final Cluster cluster;
    private final Line line;
    private final Ledger ledger;
    private final int leader;
    private final Work work;
    private final Turns turns;
    private final @Nullable EventDelays events;
    private final Map<ThreadKind, Long> cpuNanos = new EnumMap<>(ThreadKind.class);
    private List<CpuClock> clocks = List.of();
    private long allocatedBefore;

    /** @param seed the same for all clusters, which then get the same requests */
    Trial(EventLoop loop, Cluster cluster, Line line, long seed) {
        this.loop = loop;
        this.cluster = cluster;
        this.line = line;
        ledger = cluster.ledger(line);
        leader = cluster.leader(loop);
        work = line.workload().work(ledger.keyspace().keys(), seed);

        GrpcTarget target = cluster.target();
        boolean overGrpc = line.api() == Line.Api.GRPC || cluster.build() instanceof Build.Etcd;
        Connector api = overGrpc ? target.channels().connector(true) : target.connector(true);
        Connector byRole =
                (same, client) -> api.connect(same, leader + client); // a request goes to the same role in each cluster
        int watched = line.workload() == Workload.EVENT_LEADER ? leader : leader + 1;
        events = line.workload().isWatched() ? EventDelays.watch(loop, target, overGrpc, watched, ledger) : null;
        int connections = Math.max(line.clients(), target.endpoints().size());
        turns = new Turns(loop, events == null ? byRole : events.timing(byRole), connections, ledger);
    }

    /** Sends the requests of one turn, and waits for their responses and events. */
    void takeTurn() {
        try {
            turns.take(work.limit(line.operationsPerTurn()), line.schedule(), line.clients());
            if (events != null) {
                events.awaitEvents();
            }
        } catch (IllegalStateException e) {
            throw new IllegalStateException(this + ": " + e.getMessage(), e);
        }
    }

    /** Forgets the turns so far. */
    void endWarmUp() {
        drainLatencies();
        long first = cluster.allocatedBytes();
        long second = cluster.allocatedBytes();
        allocatedBefore = second + (second - first); // the next reading allocates as much again
    }

    void startClocks() {
        clocks = cluster.target().processes().values().stream()
                .map(CpuClock::new)
                .toList();
    }

    void stopClocks() {
        clocks.forEach(clock -> clock.nanos().forEach((kind, nanos) -> cpuNanos.merge(kind, nanos, Long::sum)));
    }

    /** What an operation has cost since the warm-up. */
    Map<Figure, Double> figures() {
        int operations = line.operations();
        Map<Figure, Double> figures = drainLatencies();
        figures.put(Figure.CPU_MICROS, cpuNanos.getOrDefault(ThreadKind.REQUESTS, 0L) / 1e3 / operations);
        figures.put(Figure.ALLOCATED_KB, Math.max(1, cluster.allocatedBytes() - allocatedBefore) / 1e3 / operations);
        figures.put(Figure.COMPILER_SECONDS, cpuNanos.getOrDefault(ThreadKind.COMPILER, 0L) / 1e9);
        figures.put(Figure.PERIODIC_SECONDS, cpuNanos.getOrDefault(ThreadKind.PERIODIC, 0L) / 1e9);
        return figures;
    }

    /**
     * Reads some keys back, for the ledger to check.
     *
     * @throws IllegalStateException when the members' roles have changed, so that the figures do not compare
     */
    void check(long seed) {
        turns.take(Work.sample(READ_BACK, ledger.begun(), seed), Schedule.closedLoop(), line.clients());
        if (cluster.leader(loop) != leader) {
            throw new IllegalStateException(this + ": the leader has changed; is the machine overloaded?");
        }
    }

    private Map<Figure, Double> drainLatencies() {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        Histogram latencies = turns.drainLatencies();
        if (events != null) {
            EventDelays.Delays delays = events.drainDelays();
            latencies = delays.afterRequest();
            figures.put(
                    Figure.EVENT_LAG_MILLIS,
                    Math.max(LEAST_LAG_MILLIS, delays.afterResponse().getValueAtPercentile(50) / 1e6));
        }
        figures.put(Figure.MEDIAN_MILLIS, latencies.getValueAtPercentile(50) / 1e6);
        figures.put(Figure.P99_MILLIS, latencies.getValueAtPercentile(99) / 1e6);
        return figures;
    }

    @Override
    public void close() {
        turns.close();
        if (events != null) {
            events.close();
        }
    }

    @Override
    public String toString() {
        return cluster.build().name() + ", " + line;
    }
}
