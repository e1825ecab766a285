package io.trivet.bench.load.large;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.large.LargeStore.Figures;
import io.trivet.bench.load.large.LargeStore.Plan;
import io.trivet.bench.load.measure.Measurement;
import io.trivet.bench.load.measure.Meter;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.system.EtcdTarget;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.bench.load.system.TrivetEndpoints;
import io.trivet.torture.cluster.Signal;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench large}: goes through the {@link Phase}s. In each, the systems take turns, and the processes of the others are frozen, as
 * in {@code bin/bench compare}. A phase is printed when it has ended.
 */
@Command(
        name = "large",
        description = "Fills a store with large objects, then reads, lists, counts and updates them as Kubernetes does;"
                + " also reports write amplification.")
public final class LargeCommand extends Measurement {
    private static final int FEWEST_OBJECTS = 1_000;
    private static final int SETTLING_BYTES = 30 << 20;

    @Option(names = "--with", paramLabel = "etcd", description = "measures three members of etcd too")
    private @Nullable String peer;

    @Option(
            names = "--objects",
            paramLabel = FEWEST_OBJECTS + "..20000000",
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

    @Option(names = "--settle", paramLabel = "0..3600", description = Settling.HELP + "; it uses few objects")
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

    private final List<Target> targets = new ArrayList<>();
    private final Map<Target, LargeStore> stores = new LinkedHashMap<>();

    @Override
    public void complete() {
        churn = churn < 0 ? objects : churn;
        if (endpoints.stream().anyMatch(endpoint -> endpoint.getScheme().equals("https"))) {
            throw new UsageException("large speaks no TLS, so --endpoints takes only http://");
        }
    }

    @Override
    protected boolean measure() throws IOException {
        if (peer != null) {
            EtcdCluster.requireInstalled();
        }
        Files.createDirectories(report());
        out.println(describe());
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("load", true), EpollIoHandler.newFactory());
        try {
            EventLoop loop = group.next();
            enter(endpoints.isEmpty() ? TrivetCluster.start(report(), false) : new TrivetEndpoints(endpoints), loop);
            if (peer != null) {
                enter(EtcdTarget.start(report()), loop);
            }
            out.print(LargeTable.head());
            Stream.of(Phase.values())
                    .filter(phase -> phase != Phase.CHURN || churn > 0)
                    .forEach(this::measure);
            out.println("every answer was right");
            return true;
        } catch (PodClient.WrongResponseException e) {
            out.println("WRONG: " + e.getMessage());
            return false;
        } finally {
            stores.values().forEach(LargeStore::close);
            targets.forEach(Target::close);
            group.shutdownGracefully();
        }
    }

    private void enter(GrpcTarget target, EventLoop loop) {
        targets.add(target);
        target.awaitReady();
        new Settling(target.name(), settle, out).inTurns(target.processes().size(), () -> allPhases(target, loop));
        Plan plan = new Plan(objects, valueBytes, batch, updateEvery, churn, rounds, length);
        stores.put(target, new LargeStore(target, plan, loop));
        send(Signal.STOP, target);
    }

    private Settling.Step allPhases(GrpcTarget target, EventLoop loop) {
        try (Meter meter = new Meter(target);
                LargeStore few = new LargeStore(target, settling(), loop)) {
            long requests = 0;
            for (Phase phase : Phase.values()) {
                requests += turn(target, few, phase, 0).calls().micros().getTotalCount();
            }
            few.clear();
            return new Settling.Step(meter.read(), requests);
        }
    }

    private void measure(Phase phase) {
        Map<String, List<Figures>> turns = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<Target, LargeStore> system : stores.entrySet()) {
                Target target = system.getKey();
                send(Signal.CONT, target);
                target.awaitReady();
                turns.computeIfAbsent(target.name(), name -> new ArrayList<>())
                        .add(turn(target, system.getValue(), phase, round));
                send(Signal.STOP, target);
            }
        }
        out.print(LargeTable.of(phase, turns));
    }

    /** A lone system is never frozen. */
    private void send(Signal signal, Target target) {
        if (peer != null) {
            target.send(signal);
        }
    }

    private static Figures turn(Target target, LargeStore store, Phase phase, int round) {
        try {
            return store.turn(phase, round);
        } catch (PodClient.WrongResponseException e) {
            throw new PodClient.WrongResponseException(target.name() + ", " + phase.label() + ": " + e.getMessage());
        }
    }

    /** Describes the run in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "trivet%s: %,d objects of %,d bytes (%.1f GB), %d turns in each phase, after up to %d s",
                peer != null ? ", etcd" : "",
                objects,
                valueBytes,
                (double) objects * valueBytes / 1e9,
                rounds,
                settle.toSeconds());
    }

    /** What a system does while it settles. */
    private Plan settling() {
        int few = Math.max(
                FEWEST_OBJECTS, Math.min(objects, SETTLING_BYTES / Math.max(valueBytes, SETTLING_BYTES / 10_000)));
        return new Plan(few, valueBytes, batch, updateEvery, few, 1, Duration.ofSeconds(1));
    }
}
