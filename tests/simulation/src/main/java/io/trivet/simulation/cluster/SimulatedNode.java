package io.trivet.simulation.cluster;

import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.SpaceLeft;
import io.trivet.server.service.CompactionTask;
import io.trivet.server.service.ExpiryTask;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.ListService;
import io.trivet.server.service.LockService;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.WaitService;
import io.trivet.server.service.WriteService;
import io.trivet.server.service.watch.WatchQuota;
import io.trivet.server.service.watch.WatchService;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.SimulatedLog;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * One process: the services that {@link io.trivet.server.Node} starts, above a simulated log.
 *
 * @param client the I/O thread that serves the clients
 */
public record SimulatedNode(
        SimulatedScheduler scheduler,
        Store store,
        Executor client,
        StoreAccess access,
        ReadService reads,
        WriteService writes,
        ListService lists,
        WaitService waits,
        LockService locks,
        LeaseService leases,
        WatchService watches) {
    /** Shared, because nothing here reads the metrics, and creating them is slow. */
    private static final Metrics METRICS = new Metrics();

    private static final int LIMIT = 1_000;
    private static final NodeConfig.Retention RETENTION =
            new NodeConfig.Retention(100, Duration.ofSeconds(3), Duration.ofSeconds(1));

    private record Space(long compactionGoal, String fullestMember) implements SpaceLeft {}

    static SimulatedNode start(SimulatedScheduler scheduler, SimulatedLog log, Store store) {
        Executor client = scheduler.thread("clients");
        Executor workers = scheduler.pool("workers", 4);
        StoreAccess access = new StoreAccess(
                scheduler,
                log,
                store,
                workers,
                LIMIT,
                new NodeMemory(scheduler, MemoryBudget.ofHeap(512 << 20)),
                (message, cause) -> {
                    throw new IllegalStateException(message, cause);
                },
                METRICS);
        ReadService reads = new ReadService(access);
        WriteService writes = new WriteService(access, 1 << 20);
        ListService lists = new ListService(scheduler, access, store, 2);
        new CompactionTask(scheduler, log, store, RETENTION, new Space(0, ""), METRICS).start();
        new ExpiryTask(scheduler, log, store, METRICS).start();
        WaitService waits = new WaitService(scheduler, access, reads, store, workers, LIMIT, METRICS);
        LockService locks = new LockService(scheduler, access, reads, writes, log, store, workers, LIMIT, METRICS);
        LeaseService leases = new LeaseService(access, store, workers);
        WatchService watches = new WatchService(
                scheduler, access, store, new WatchQuota(LIMIT, LIMIT), Duration.ofSeconds(11), METRICS);
        return new SimulatedNode(scheduler, store, client, access, reads, writes, lists, waits, locks, leases, watches);
    }
}
