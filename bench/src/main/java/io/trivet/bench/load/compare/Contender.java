package io.trivet.bench.load.compare;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.bench.load.system.Target;
import io.trivet.torture.cluster.Signal;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A system in the comparison, and what is known of its keys. Its processes are frozen (SIGSTOP) when it is not its
 * turn. On a small machine idle servers can take a tenth of the CPU time, which would be charged to the system that is
 * being measured. Restarting the processes for each turn is no alternative, since a JVM would have to compile its code
 * again each time.
 */
final class Contender implements AutoCloseable {

    private static final int FILLERS = 64;

    /** Clients that write many records at once: more would send a new cluster tens of megabytes, which it cannot write in time. */
    private static final int FILLERS_OF_MANY = 8;

    private final Target target;
    private final Keyspace usual;
    private final Map<Keyspace, Ledger> ledgers = new LinkedHashMap<>();

    /**
     * Takes a system whose processes are running.
     *
     * @param usual the keys of all loads that have none of their own
     */
    Contender(Target target, Keyspace usual) {
        this.target = target;
        this.usual = usual;
    }

    Target target() {
        return target;
    }

    List<String> violations() {
        return ledgers.values().stream()
                .flatMap(ledger -> ledger.violations().stream())
                .toList();
    }

    private Ledger ledger(Contest contest) {
        return ledgers.computeIfAbsent(contest.keyspace(usual), Ledger::new);
    }

    /** Writes all keys that the contests need, and then freezes the processes. */
    void fill(Collection<Contest> contests) {
        target.awaitReady();
        contests.stream()
                .filter(contest -> contest.includes(target) && contest.needsRecords())
                .map(this::ledger)
                .distinct()
                .forEach(this::fill);
        target.send(Signal.STOP);
    }

    private void fill(Ledger ledger) {
        boolean many = target.takes(Mix.TXN);
        Connector connector = target.connector(true);
        try (Generator generator = new Generator(connector, many ? FILLERS_OF_MANY : FILLERS, ledger, true)) {
            generator.fill(many ? ledger.keyspace().atOnce() : 1, second -> {});
        }
    }

    /** Measures each of its interfaces once, gRPC only if asked to; the result has their names. */
    Map<String, Measured> measure(Contest contest, boolean byGrpc, Duration warmUp, Duration length) {
        Ledger ledger = ledger(contest);
        target.send(Signal.CONT);
        target.awaitReady();
        Map<String, Measured> measured = new TreeMap<>();
        Map<String, Connector> interfaces = new LinkedHashMap<>(contest.interfaces(target, ledger));
        if (!byGrpc) {
            interfaces.remove(GrpcTarget.GRPC);
        }
        interfaces.forEach((name, connector) -> {
            try (Generator generator = new Generator(connector, contest.clients(), ledger, contest.linearizable())) {
                measured.put(
                        target.name() + ", " + name,
                        Measured.of(
                                target,
                                generator,
                                seed -> contest.work(ledger, seed),
                                Schedule.closedLoop(),
                                warmUp,
                                length,
                                second -> {}));
            }
        });
        target.send(Signal.STOP);
        return measured;
    }

    @Override
    public void close() {
        target.close();
    }
}
