package io.trivet.bench.load.compare;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.bench.load.system.Target;
import io.trivet.torture.cluster.Signal;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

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

    /** Warms up each of its interfaces for at most {@code limit}, gRPC only if asked to. */
    void settle(Contest contest, boolean byGrpc, Duration limit, PrintStream out) {
        turn(contest, byGrpc, (name, generator) -> {
            Settling settling = new Settling("  " + contest + ": " + name, limit, out);
            settling.under(target, Measured.load(generator, work(contest), Schedule.closedLoop()));
        });
    }

    /** Measures each of these interfaces once; the result has their names. */
    Map<String, Measured> measure(Contest contest, boolean byGrpc, Duration warmUp, Duration length) {
        Map<String, Measured> measured = new TreeMap<>();
        turn(contest, byGrpc, (name, generator) -> {
            Schedule schedule = Schedule.closedLoop();
            measured.put(name, Measured.of(target, generator, work(contest), schedule, warmUp, length, second -> {}));
        });
        return measured;
    }

    private LongFunction<Work> work(Contest contest) {
        return seed -> contest.work(ledger(contest), seed);
    }

    private void turn(Contest contest, boolean byGrpc, BiConsumer<String, Generator> eachInterface) {
        Ledger ledger = ledger(contest);
        target.send(Signal.CONT);
        target.awaitReady();
        Map<String, Connector> interfaces = new LinkedHashMap<>(contest.interfaces(target, ledger));
        if (!byGrpc) {
            interfaces.remove(GrpcTarget.GRPC);
        }
        interfaces.forEach((name, connector) -> {
            try (Generator generator = new Generator(connector, contest.clients(), ledger, contest.linearizable())) {
                eachInterface.accept(target.name() + ", " + name, generator);
            }
        });
        target.send(Signal.STOP);
    }

    @Override
    public void close() {
        target.close();
    }
}
