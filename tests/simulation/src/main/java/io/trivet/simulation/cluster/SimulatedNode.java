package io.trivet.simulation.cluster;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.SpaceLeft;
import io.trivet.server.service.Expiry;
import io.trivet.server.service.KeyValueService;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.ListService;
import io.trivet.server.service.LockService;
import io.trivet.server.service.Retention;
import io.trivet.server.service.WaitService;
import io.trivet.server.service.watch.WatchQuota;
import io.trivet.server.service.watch.WatchService;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.SimulatedLog;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.concurrent.Executor;

/** One process: the services that {@link io.trivet.server.Node} starts, above a simulated log. */
public final class SimulatedNode {
    /** Nothing here looks at them, and to make them takes long. */
    private static final Metrics METRICS = new Metrics();

    private static final int MOST = 1_000;
    private static final NodeConfig.Retention RETENTION =
            new NodeConfig.Retention(100, Duration.ofSeconds(3), Duration.ofSeconds(1));

    private record Space(long freeBytes, boolean isSpaceTight) implements SpaceLeft {}

    private final SimulatedScheduler scheduler;
    private final Store store;
    private final Executor client;
    private final KeyValueService keys;
    private final ListService lists;
    private final WaitService waits;
    private final LockService locks;
    private final LeaseService leases;
    private final WatchService watches;

    SimulatedNode(SimulatedScheduler scheduler, SimulatedLog log, Store store) {
        this.scheduler = scheduler;
        this.store = store;
        this.client = scheduler.thread("clients");
        Executor workers = scheduler.pool("workers", 4);
        keys = new KeyValueService(
                scheduler,
                log,
                store,
                workers,
                MOST,
                bytes -> true,
                (message, cause) -> {
                    throw new IllegalStateException(message, cause);
                },
                METRICS);
        lists = new ListService(scheduler, keys, store, 2);
        new Retention(scheduler, log, store, RETENTION, new Space(Long.MAX_VALUE, false)).start();
        new Expiry(scheduler, log, store, METRICS).start();
        waits = new WaitService(scheduler, keys, store, workers, MOST, METRICS);
        locks = new LockService(scheduler, keys, log, store, workers, MOST, METRICS);
        leases = new LeaseService(keys, store, workers);
        watches = new WatchService(
                scheduler,
                keys,
                store,
                new WatchQuota(MOST, MOST, Long.MAX_VALUE),
                RETENTION.revisions(),
                Duration.ofSeconds(11),
                METRICS);
    }

    SimulatedScheduler scheduler() {
        return scheduler;
    }

    public Store store() {
        return store;
    }

    /** The I/O thread that serves the clients. */
    public Executor client() {
        return client;
    }

    public KeyValueService keys() {
        return keys;
    }

    public ListService lists() {
        return lists;
    }

    public WaitService waits() {
        return waits;
    }

    public LockService locks() {
        return locks;
    }

    public LeaseService leases() {
        return leases;
    }

    public WatchService watches() {
        return watches;
    }
}
