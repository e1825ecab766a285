package io.trivet.server.service.usage;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.Pool;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.WaitingClient;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageQuery;
import io.trivet.statemachine.usage.UsageScan;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scans the store for its {@link Usage}. Thread-safe. Clients that may read all keys have a lane of their own, so that
 * no other token can crowd out an operator. Only a running scan holds a view of the store. Futures fail with
 * {@link FailureException}.
 */
public final class UsageService implements AutoCloseable {
    private static final int MAX_SCANS = 4;

    private final Scheduler scheduler;
    private final StoreAccess access;
    private final Store store;
    private final NodeConfig config;
    private final Lane ofAllKeys;
    private final Lane ofSomeKeys;
    private volatile boolean stopping;

    public UsageService(Scheduler scheduler, StoreAccess access, Store store, NodeConfig config) {
        this.scheduler = scheduler;
        this.access = access;
        this.store = store;
        this.config = config;
        this.ofAllKeys = new Lane(scheduler.pool("trivet-usage-all", 1));
        this.ofSomeKeys = new Lane(scheduler.pool("trivet-usage-some", 1));
    }

    /** One scan runs at a time, and a few wait for it; more are refused as overloaded. */
    private static final class Lane {
        private final Executor scanner;
        private final Semaphore scans = new Semaphore(MAX_SCANS);

        Lane(Executor scanner) {
            this.scanner = scanner;
        }

        CompletableFuture<Scanned> run(Supplier<Scanned> scan) {
            return scans.tryAcquire()
                    ? CompletableFuture.supplyAsync(scan, scanner).whenComplete((done, failure) -> scans.release())
                    : CompletableFuture.failedFuture(FailureException.unavailable(
                            Cause.OVERLOADED, "too many requests for the store's usage are under way on this node"));
        }
    }

    /** @param staleness for stale reads, the store's maximum staleness when the scan began; null if unknown */
    public record Scanned(UsageReport report, @Nullable Duration staleness) {}

    /** Scans the store. The scan aborts on timeout, or when its client has left or lost its token. */
    public CompletableFuture<Scanned> scan(
            UsageQuery query, ReadOptions options, WaitingClient client, Executor thread) {
        long begun = scheduler.nanoTime();
        Deadline deadline = options.deadline(scheduler).latest();
        Supplier<Scanned> scan = () -> {
            Duration staleness = access.staleness();
            return new Scanned(access.fromStore(() -> read(query, deadline, client)), staleness);
        };
        return access.whenFresh(options, thread, Runnable::run, () -> {
                    access.requireNoMigration(options.consistency());
                    return query.readsAll() ? ofAllKeys : ofSomeKeys;
                })
                .thenCompose(lane ->
                        access.counted(options.timeout(), begun, deadline.bound(lane.run(scan), UsageService::late)));
    }

    private UsageReport report(UsageQuery query, Usage usage, List<Quota> quotas) {
        NodeConfig.Retention policy = config.retention();
        long left = usage.historyRevision() == 0 ? 0 : usage.historyRevision() + policy.revisions() - usage.revision();
        return new UsageReport(
                usage,
                UsageReport.quotas(query, quotas),
                new UsageReport.Retention(Math.max(0, left), policy.minAge()),
                query.readsAll()
                        ? new UsageReport.Files(
                                Math.max(0, store.figures().tableBytes() - store.idempotencyBytes()),
                                config.limits().maxStoreBytes())
                        : null);
    }

    private UsageReport read(UsageQuery query, Deadline deadline, WaitingClient client) {
        requireWanted(deadline, client); // the store may have been closed while it waited
        Pool sorts = access.memory().sorts();
        long bytes = Math.max(sorts.limit() / 8, (sorts.limit() - sorts.used()) / 2);
        Pool.Reservation memory = sorts.new Account().take(bytes);
        try (HeldView view = store.hold()) {
            Usage usage = view.usage(new UsageScan(query, bytes), () -> requireWanted(deadline, client));
            List<Quota> quotas = view.read(StoreView::quotas);
            if (usage == null || quotas == null) {
                throw FailureException.unavailable(
                        Cause.TOO_STALE, "this node has replaced its store with the leader's snapshot meanwhile");
            }
            return report(query, usage, quotas);
        } finally {
            memory.close();
        }
    }

    private void requireWanted(Deadline deadline, WaitingClient client) {
        if (stopping) {
            throw FailureException.stopping();
        } else if (!client.allowed().getAsBoolean()) {
            throw FailureException.tokenInvalidated();
        } else if (client.hasLeft()) {
            throw WaitingClient.departed();
        } else if (deadline.hasPassed()) {
            throw late();
        }
    }

    private static FailureException late() {
        return FailureException.late(
                "the usage was not ready within the request's timeout; a longer prefix takes less time");
    }

    /** Aborts the scans after their current step. */
    @Override
    public void close() {
        stopping = true;
    }
}
