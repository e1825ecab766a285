package io.trivet.bench.load.large;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.etcd.EtcdTarget;
import io.trivet.bench.load.etcd.GrpcChannels;
import io.trivet.bench.load.large.LargeStore.Figures;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.bench.load.system.TrivetEndpoints;
import io.trivet.torture.cluster.Signal;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code bin/bench large}: goes through the {@link Phase}s. In each, the systems take turns, and the processes of the others are frozen, as
 * in {@code bin/bench compare}. A phase is printed when it has ended.
 */
public final class LargeCommand {
    private final LargeOptions options;
    private final PrintStream out;
    private final List<Target> targets = new ArrayList<>();
    private final Map<Target, LargeStore> stores = new LinkedHashMap<>();

    public LargeCommand(LargeOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * Runs the command.
     *
     * @return whether every response was right
     * @throws IllegalStateException when the measurement is not possible
     */
    public boolean run() throws IOException {
        if (options.withEtcd()) {
            EtcdCluster.requireInstalled();
        }
        Files.createDirectories(options.report());
        out.println(options.describe());
        EventLoopGroup group = new EpollEventLoopGroup(1, new DefaultThreadFactory("load", true));
        try {
            start(group.next());
            out.print(LargeTable.head());
            Stream.of(Phase.values())
                    .filter(phase -> phase != Phase.CHURN || options.churn() > 0)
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

    private void start(EventLoop loop) {
        if (options.endpoints().isEmpty()) {
            TrivetCluster own = TrivetCluster.start(options.report(), false);
            enter(own, new GrpcChannels(own.endpoints()), loop);
        } else {
            enter(new TrivetEndpoints(options.endpoints()), new GrpcChannels(options.endpoints()), loop);
        }
        if (options.withEtcd()) {
            EtcdTarget etcd = EtcdTarget.start(options.report());
            enter(etcd, etcd.channels(), loop);
        }
    }

    private void enter(Target target, GrpcChannels channels, EventLoop loop) {
        targets.add(target);
        target.awaitReady();
        long end = System.nanoTime() + options.settle().toNanos();
        while (System.nanoTime() - end < 0) {
            try (LargeStore few = new LargeStore(target, channels, options.settling(), loop)) {
                Stream.of(Phase.values()).forEach(phase -> turn(target, few, phase, 0));
                few.clear();
            }
        }
        stores.put(target, new LargeStore(target, channels, options, loop));
        send(Signal.STOP, target);
    }

    private void measure(Phase phase) {
        Map<String, List<Figures>> turns = new LinkedHashMap<>();
        for (int round = 0; round < options.rounds(); round++) {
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
        if (options.withEtcd()) {
            target.processes().values().forEach(signal::send);
        }
    }

    private static Figures turn(Target target, LargeStore store, Phase phase, int round) {
        try {
            return store.turn(phase, round);
        } catch (PodClient.WrongResponseException e) {
            throw new PodClient.WrongResponseException(target.name() + ", " + phase.label() + ": " + e.getMessage());
        }
    }
}
