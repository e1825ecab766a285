package io.trivet.bench.load.pair;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.etcd.GrpcCalls;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.measure.Allocations;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The running members of a build, and what is known of their keys. Used by one thread at a time. */
final class Cluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Build build;
    private final GrpcTarget target;
    private final List<Allocations> allocations;
    private final Map<Keyspace, Ledger> ledgers = new LinkedHashMap<>();

    /** Starts it, and waits until it serves. */
    Cluster(Build build, Path directory, int members, List<String> wrapper) {
        this.build = build;
        this.target = build.start(directory, members, wrapper);
        try {
            target.awaitReady();
            this.allocations = build.allocations(target);
        } catch (RuntimeException e) {
            target.close();
            throw e;
        }
    }

    Build build() {
        return build;
    }

    GrpcTarget target() {
        return target;
    }

    /** The keys of a line. They are written at the first call, if the line needs that. */
    Ledger ledger(Line line) {
        return ledgers.computeIfAbsent(line.workload().keyspace(line), keyspace -> {
            Ledger ledger = new Ledger(keyspace);
            if (line.workload().needsRecords()) {
                try (Generator generator = new Generator(target.channels().connector(true), 1, ledger, true)) {
                    generator.fill(keyspace.atOnce(), second -> {});
                }
            }
            return ledger;
        });
    }

    /** The number of the member that leads. */
    int leader(EventLoop loop) {
        return Poll.untilPresent(
                "a leader of " + build.name(),
                TIMEOUT,
                () -> IntStream.range(0, target.endpoints().size())
                        .boxed()
                        .filter(member -> leads(loop, member))
                        .findFirst());
    }

    private boolean leads(EventLoop loop, int member) {
        try {
            return GrpcCalls.leads(target.channels().acquire(loop, member), TIMEOUT);
        } finally {
            target.channels().release(loop, member);
        }
    }

    long allocatedBytes() {
        return allocations.stream().mapToLong(Allocations::bytes).sum();
    }

    List<String> violations() {
        return ledgers.values().stream()
                .flatMap(ledger -> ledger.violations().stream())
                .map(violation -> build.name() + ": " + violation)
                .toList();
    }

    @Override
    public void close() {
        try (target) {
            allocations.forEach(Allocations::close);
        }
    }
}
