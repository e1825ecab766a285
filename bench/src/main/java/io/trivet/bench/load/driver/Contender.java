package io.trivet.bench.load.driver;

import io.netty.channel.EventLoop;
import io.trivet.bench.cluster.Target;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.measure.Meter;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.torture.cluster.Signal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** A running system in a measurement, and what is known of its keys. Used by one thread at a time. */
public final class Contender<T extends Target> {

    private static final int FILLERS = 64;

    /** Clients that fill with transactions. More would send a new cluster tens of megabytes at once, which it cannot write in time. */
    private static final int BATCH_FILLERS = 8;

    private static final int READ_BACK = 1_000;

    private final String name;
    private final T target;
    private final EventLoop loop;
    private final Map<Keyspace, Ledger> ledgers = new LinkedHashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<ProcessHandle> companions = new ArrayList<>();
    private boolean isFrozen;

    Contender(String name, T target, EventLoop loop) {
        this.name = name;
        this.target = target;
        this.loop = loop;
    }

    public String name() {
        return name;
    }

    public T target() {
        return target;
    }

    /** Returns the thread of its clients. */
    public EventLoop loop() {
        return loop;
    }

    public Ledger ledger(Keyspace keyspace) {
        return ledgers.computeIfAbsent(keyspace, Ledger::new);
    }

    /** Adds a process that depends on the servers. It is frozen before them, resumed once they serve, and killed with them. */
    public void attach(long pid) {
        companions.add(ProcessHandle.of(pid).orElseThrow());
    }

    /** Writes every key, through the system's usual interface. */
    public LoadResult fill(Keyspace keyspace, Consumer<Second> progress) {
        boolean inBatches = target.supports(Mix.TXN);
        int clients = inBatches ? BATCH_FILLERS : FILLERS;
        try (Generator generator = new Generator(loop, target.connector(true), clients, ledger(keyspace), true)) {
            return generator.fill(inBatches ? keyspace.atOnce() : 1, progress);
        }
    }

    public void warmUp(WarmUp warmUp, String label, Load load) {
        try (Generator generator = load.generator(loop)) {
            warmUp(
                    warmUp,
                    label,
                    length -> load.run(generator, length, second -> {}).responses());
        }
    }

    /**
     * Warms up under any load that this process generates.
     *
     * @param step runs for about the given time, and returns how many requests it has made
     */
    public void warmUp(WarmUp warmUp, String label, ToLongFunction<Duration> step) {
        warmUp.run(label, WarmUp.Goal.compiled(target.processes().size()), length -> {
            try (Meter meter = new Meter(target)) {
                long requests = step.applyAsLong(length);
                return new WarmUp.Step(meter.read(), requests);
            }
        });
    }

    /**
     * Measures a load, and then reads keys back.
     *
     * @param rampUp how long the load runs before it counts
     * @param progress receives each second that counts
     */
    public Measured measure(Load load, Duration rampUp, Duration length, Consumer<Second> progress) {
        try (Generator generator = load.generator(loop)) {
            load.run(generator, rampUp, second -> {});
            Measured measured;
            try (Meter meter = new Meter(target)) {
                measured = new Measured(load.run(generator, length, progress), meter.read());
            }
            generator.sample(READ_BACK, ThreadLocalRandom.current().nextLong());
            return measured;
        }
    }

    /** Records a wrong response that no ledger has seen. */
    public void violation(String what) {
        violations.add(what);
    }

    Stream<String> violations() {
        Stream<String> ofLedgers = ledgers.values().stream().flatMap(ledger -> ledger.violations().stream());
        return Stream.concat(ofLedgers, violations.stream()).map(violation -> name + ": " + violation);
    }

    void freeze() {
        if (!isFrozen) {
            isFrozen = true;
            target.disconnect();
            companions.forEach(process -> Signal.STOP.send(process.pid()));
            target.processes().values().forEach(Signal.STOP::send);
        }
    }

    void resume() {
        if (isFrozen) {
            isFrozen = false;
            target.processes().values().forEach(Signal.CONT::send);
            target.awaitReady();
            companions.forEach(process -> Signal.CONT.send(process.pid()));
        }
    }

    void stop() {
        companions.forEach(ProcessHandle::destroyForcibly);
        target.disconnect();
        target.close();
    }
}
