package io.trivet.bench.load.pair;

import io.netty.channel.EventLoop;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.etcd.GrpcCalls;
import io.trivet.bench.load.etcd.GrpcChannels;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.kubernetes.ApiServerConnection;
import io.trivet.bench.load.measure.Allocations;
import io.trivet.bench.load.measure.Cost;
import io.trivet.bench.load.measure.CpuClock;
import io.trivet.bench.load.watch.EventDelays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** One line on one cluster: its clients, and what their turns cost. Used by one thread. */
final class Trial implements AutoCloseable {
    private static final int READ_BACK = 30;
    private static final int SIGNIFICANT_DIGITS = 3;

    /** A ratio of shorter lags would only compare the order in which the client reads its sockets. */
    private static final double MIN_LAG_MILLIS = 0.1;

    private final Contender<GrpcTarget> contender;
    private final List<Allocations> allocations;
    private final Line line;
    private final int leader;
    private final Work work;
    private final Generator generator;
    private final @Nullable EventDelays events;
    private final RandomGenerator arrivals;

    private List<CpuClock> clocks = List.of();
    private Cost cost = Cost.NONE;
    private long allocatedBefore;

    /** What an operation has cost since the warm-up, and what the nodes have used in all. */
    record Result(Map<Figure, Double> figures, Cost cost) {}

    /** @param seed the same for all clusters, which then get the same requests */
    Trial(Round.Cluster cluster, Ledger ledger, Line line, long seed) {
        this.contender = cluster.contender();
        this.allocations = cluster.allocations();
        this.line = line;
        GrpcTarget target = contender.target();
        EventLoop loop = contender.loop();
        leader = leader();
        work = line.workload().work(ledger.keyspace().keys(), seed);
        arrivals = new SplittableRandom(seed).split();
        if (line.workload() == Workload.RENEWAL) {
            Leases.grant(target.channels().channel(loop, leader));
        }

        boolean overGrpc = line.api() == Line.Api.GRPC || target instanceof EtcdCluster;
        Connector api = overGrpc ? grpc(target.channels(), line.workload()) : target.connector(true);
        Connector byRole =
                (same, client) -> api.connect(same, leader + line.to().member(client));
        int watched = line.workload() == Workload.EVENT_LEADER ? leader : leader + 1;
        events = line.workload().isWatched() ? EventDelays.watch(loop, target, overGrpc, watched, 1, ledger) : null;
        int connections = Math.max(line.traffic().clients(), target.endpoints().size());
        generator = new Generator(loop, byRole, connections, ledger, true);
        if (!overGrpc && line.workload().needsRecords()) {
            generator.sample(connections, seed); // each client connects
        }
    }

    private static Connector grpc(GrpcChannels channels, Workload workload) {
        return workload == Workload.UPDATE
                ? (loop, client) -> new ApiServerConnection(channels.channel(loop, client), Work.PAGE)
                : channels.connector(true);
    }

    /** Sends the requests of one turn, and waits for their responses and events. */
    void takeTurn(int operations) {
        try {
            Work calls = work.limit(operations);
            generator.turn(
                    events == null ? calls : events.timing(calls, Integer.MAX_VALUE),
                    line.traffic().schedule(line.workload(), arrivals),
                    line.traffic().clients());
            if (events != null) {
                events.awaitEvents();
            }
        } catch (IllegalStateException e) {
            throw new IllegalStateException(this + ": " + e.getMessage(), e);
        }
    }

    /** Discards the latencies and allocations so far. */
    void endWarmUp() {
        drainLatencies();
        long first = allocatedBytes();
        long second = allocatedBytes();
        allocatedBefore = second + (second - first); // the next reading allocates as much again
    }

    void startClocks() {
        clocks = contender.target().processes().values().stream()
                .map(CpuClock::new)
                .toList();
    }

    void stopClocks() {
        cost = clocks.stream().map(CpuClock::read).reduce(Cost.NONE, Cost::plus);
    }

    Result result() {
        int operations = line.operations();
        double requestSeconds = cost.cpuSeconds() - cost.compilerSeconds() - cost.periodicSeconds();
        Map<Figure, Double> figures = drainLatencies();
        figures.put(Figure.CPU_MICROS, requestSeconds * 1e6 / operations);
        if (!allocations.isEmpty()) {
            figures.put(Figure.ALLOCATED_KB, Math.max(1, allocatedBytes() - allocatedBefore) / 1e3 / operations);
        }
        figures.put(Figure.COMPILER_SECONDS, cost.compilerSeconds());
        figures.put(Figure.PERIODIC_SECONDS, cost.periodicSeconds());
        return new Result(figures, cost);
    }

    private int leader() {
        return GrpcCalls.awaitLeader(contender.target().channels().all(contender.loop()));
    }

    private long allocatedBytes() {
        return allocations.stream().mapToLong(Allocations::bytes).sum();
    }

    /**
     * Reads some keys back, for the ledger to check, and revokes the line's leases.
     *
     * @throws IllegalStateException when the members' roles have changed, so that the figures do not compare
     */
    void finish(long seed) {
        generator.sample(READ_BACK, seed);
        if (leader() != leader) {
            throw new IllegalStateException(this + ": the leader has changed; is the machine overloaded?");
        }
        if (line.workload() == Workload.RENEWAL) {
            Leases.revoke(contender.target().channels().channel(contender.loop(), leader));
        }
    }

    private Map<Figure, Double> drainLatencies() {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
        generator.drainLatencies().entrySet().stream()
                .filter(ofKind -> line.workload().times(ofKind.getKey()))
                .map(Map.Entry::getValue)
                .forEach(latencies::add);
        if (events != null) {
            EventDelays.Delays delays = events.drainDelays();
            latencies = delays.afterRequest();
            figures.put(
                    Figure.EVENT_LAG_MILLIS,
                    Math.max(MIN_LAG_MILLIS, delays.afterResponse().getValueAtPercentile(50) / 1e6));
        }
        figures.put(Figure.MEDIAN_MILLIS, latencies.getValueAtPercentile(50) / 1e6);
        figures.put(Figure.P99_MILLIS, latencies.getValueAtPercentile(99) / 1e6);
        return figures;
    }

    @Override
    public void close() {
        generator.close();
        if (events != null) {
            events.close();
        }
        contender.target().disconnect();
    }

    @Override
    public String toString() {
        return contender.name() + ", " + line;
    }
}
