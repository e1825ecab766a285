package io.trivet.torture.fault;

import io.trivet.torture.cluster.Disk;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Switch;
import io.trivet.torture.cluster.Unchecked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Runs a plan on a cluster, each fault on its own thread, and monitors the processes. A node that exits without a fault
 * of its own is a violation, and is started again. Safe for use by many threads.
 */
public final class FaultRunner implements AutoCloseable {

    /** The prefix of the keys that faults write. These writes are not recorded in the history. */
    public static final String KEYS = "fault/";

    private static final Duration WATCH = Duration.ofMillis(50);
    private static final Duration LAST_STRIKE = Duration.ofMinutes(2);
    private static final int ATTEMPTS = 3;

    private final LocalCluster cluster;
    private final Clients clients;
    private final Casualties casualties;
    private final Alarms alarms = new Alarms();
    private final CountDownLatch stop = new CountDownLatch(1);
    private final ReadWriteLock overlap = new ReentrantReadWriteLock();
    private final long start = System.nanoTime();
    private final Queue<FaultEvent> events = new ConcurrentLinkedQueue<>();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final List<Thread> strikes = new ArrayList<>();
    private final Thread watch;

    private FaultRunner(LocalCluster cluster, FaultPlan plan, Clients clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.casualties = new Casualties(cluster);
        plan.faults()
                .forEach(
                        planned -> strikes.add(thread("fault-" + planned.fault().name(), () -> strike(planned))));
        this.watch = thread("watch", this::watch);
    }

    /** Starts the plan now, on a cluster whose nodes all run. */
    public static FaultRunner start(LocalCluster cluster, FaultPlan plan) {
        return start(cluster, plan, Clients.NONE);
    }

    /** Starts the plan now, on a cluster under load whose nodes all run. */
    public static FaultRunner start(LocalCluster cluster, FaultPlan plan, Clients clients) {
        FaultRunner runner = new FaultRunner(cluster, plan, clients);
        runner.strikes.forEach(Thread::start);
        runner.watch.start();
        return runner;
    }

    /** Waits until every planned fault is over. */
    public void await() {
        strikes.forEach(strike -> join(strike, Duration.ZERO));
    }

    /**
     * Stops the faults, repairs what is broken and waits until all nodes are ready. If they are not ready in time, that
     * is a violation.
     */
    public void healAll(Duration limit) {
        stop.countDown();
        strikes.forEach(strike -> join(strike, LAST_STRIKE));
        join(watch, LAST_STRIKE);
        cluster.links().ifPresent(Links::healAll);
        for (NodeProcess node : cluster.nodes()) {
            node.clock().ifPresent(clock -> clock.set(Duration.ZERO));
            node.disk().ifPresent(Disk::free);
            node.hangingDisk().ifPresent(Switch::off);
            node.handover().ifPresent(Switch::off);
            if (node.paused()) {
                node.resume();
            }
        }
        cluster.startAll();
        try {
            cluster.awaitReady(limit);
        } catch (IllegalStateException e) {
            violations.add("after everything was mended: " + e.getMessage());
        }
    }

    /** The completed faults, in the order of their completion. */
    public List<FaultEvent> events() {
        return List.copyOf(events);
    }

    /** Faults that could not be caused or repaired. These are problems of the test and not of the cluster. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Behaviour that no fault excuses, such as a node that exited by itself. */
    public List<String> violations() {
        return List.copyOf(violations);
    }

    /** See {@link Alarms}. */
    public List<String> falseAlarms() {
        return alarms.unexcused(cluster.nodes());
    }

    /** Injects no more faults; the threads exit soon. */
    @Override
    public void close() {
        stop.countDown();
    }

    /** Waits for a fault's planned time, injects it, and returns when it is over. */
    public void strike(FaultPlan.Planned planned) {
        if (stopsWithin(planned.at().minusNanos(System.nanoTime() - start))) {
            return;
        }
        Injection injection = new Injection(cluster, planned, casualties, alarms, clients, stop, violations::add);
        long begin = System.nanoTime();
        try {
            cause(planned.fault(), injection);
        } catch (Injection.Skipped e) {
            injection.note("skipped: " + e.getMessage());
        } catch (RuntimeException e) {
            injection.note("failed");
            problems.add(planned + ": " + e);
        } finally {
            injection.release();
            events.add(injection.event(begin, System.nanoTime()));
        }
    }

    /** The plan leaves room around a fault that must be alone, but on a slow machine faults last longer than planned. */
    private void cause(Fault fault, Injection injection) {
        Lock turn = fault.alone() ? overlap.writeLock() : overlap.readLock();
        if (fault.alone()) {
            turn.lock();
        } else if (!turn.tryLock()) {
            throw new Injection.Skipped("a fault that must be alone has not ended");
        }
        try {
            fault.strike().accept(injection);
        } finally {
            turn.unlock();
        }
    }

    /**
     * Injects each of these faults that has not happened yet. They run one at a time, each once all nodes are ready.
     */
    public void strikeMissing(List<Fault> kinds, Random random) {
        for (Fault kind : kinds) {
            List<Variant> variants = kind.variantsFor(cluster.nodes().size());
            for (int i = 0; i < ATTEMPTS && !variants.isEmpty() && !hasStruck(kind); i++) {
                cluster.awaitReady(LAST_STRIKE);
                Variant variant = variants.get(random.nextInt(variants.size()));
                strike(new FaultPlan.Planned(Duration.ZERO, variant.shortest(), kind, variant, random.nextLong()));
            }
        }
    }

    private boolean hasStruck(Fault kind) {
        return events.stream().anyMatch(event -> event.kind().equals(kind.name()) && !event.skipped());
    }

    private void watch() {
        while (!stopsWithin(WATCH)) {
            cluster.nodes().forEach(this::watch);
        }
    }

    private void watch(NodeProcess node) {
        node.exitStatus().ifPresent(status -> {
            if (casualties.takeIfDead(node)) {
                violations.add(
                        node + " ended by itself with exit code " + status + "; its log ends:\n" + node.logTail());
                node.start();
                casualties.release(List.of(node));
            }
        });
    }

    private boolean stopsWithin(Duration time) {
        try {
            return stop.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void join(Thread thread, Duration limit) {
        Unchecked.run(() -> thread.join(limit.toMillis()));
        if (thread.isAlive()) {
            problems.add(thread.getName() + " has not ended within " + limit.toSeconds() + " s");
        }
    }

    private static Thread thread(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }
}
