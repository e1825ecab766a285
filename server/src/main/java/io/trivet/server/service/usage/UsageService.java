package io.trivet.server.service.usage;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.KeyValueService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.WaitingClient;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageQuery;
import io.trivet.statemachine.usage.UsageScan;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Scans the store for its {@link Usage}. Thread-safe. One scan runs at a time, on a thread of its own, and a few wait for it; more are
 * refused as overloaded. Only the running scan holds a view of the store. Futures fail with {@link FailureException}.
 */
public final class UsageService implements AutoCloseable {
    private static final int MAX_SCANS = 4;

    private final Scheduler scheduler;
    private final KeyValueService keys;
    private final Store store;
    private final NodeConfig config;
    private final Executor scanner;
    private final Semaphore scans = new Semaphore(MAX_SCANS);
    private volatile boolean stopping;

    public UsageService(Scheduler scheduler, KeyValueService keys, Store store, NodeConfig config) {
        this.scheduler = scheduler;
        this.keys = keys;
        this.store = store;
        this.config = config;
        this.scanner = scheduler.pool("trivet-usage", 1);
    }

    /** @param staleness for stale reads, how stale the store was at most when the scan began; null when that is not known */
    public record Scanned(UsageReport report, @Nullable Duration staleness) {}

    /** A scan ends early when its time is up, or its client has left or lost its token. */
    public CompletableFuture<Scanned> scan(
            UsageQuery query, ReadOptions options, WaitingClient client, Executor thread) {
        if (!scans.tryAcquire()) {
            return keys.counted(CompletableFuture.failedFuture(FailureException.unavailable(
                    Cause.OVERLOADED, "too many requests for the store's usage are under way on this node")));
        }
        Deadline deadline = Deadline.after(options.timeout(), scheduler);
        CompletableFuture<Scanned> scanned = keys.whenFresh(options, thread, scanner, () -> {
                    Duration staleness = keys.staleness();
                    return new Scanned(keys.fromStore(() -> report(query, deadline, client)), staleness);
                })
                .whenComplete((done, failure) -> scans.release());
        return deadline.bound(scanned, UsageService::late); // also while it waits for another scan
    }

    private UsageReport report(UsageQuery query, Deadline deadline, WaitingClient client) {
        Usage usage = read(query, deadline, client);
        NodeConfig.Retention policy = config.retention();
        long left = usage.historyRevision() == 0 ? 0 : usage.historyRevision() + policy.revisions() - usage.revision();
        boolean readsAll = KeyRange.union(query.readable()).stream().anyMatch(range -> range.contains(KeyRange.ALL));
        return new UsageReport(
                usage,
                new UsageReport.Retention(Math.max(0, left), policy.minAge()),
                readsAll
                        ? new UsageReport.Files(
                                store.figures().tableBytes(), config.limits().maxStoreBytes())
                        : null);
    }

    private Usage read(UsageQuery query, Deadline deadline, WaitingClient client) {
        try (HeldView view = store.hold()) {
            Usage usage = view.usage(new UsageScan(query), () -> requireWanted(deadline, client));
            if (usage == null) {
                throw FailureException.unavailable(
                        Cause.TOO_STALE, "this node has replaced its store with the leader's snapshot meanwhile");
            }
            return usage;
        }
    }

    private void requireWanted(Deadline deadline, WaitingClient client) {
        if (stopping) {
            throw FailureException.stopping();
        } else if (!client.allowed().getAsBoolean()) {
            throw FailureException.tokenEnded();
        } else if (deadline.hasPassed() || client.hasLeft()) {
            throw late();
        }
    }

    private static FailureException late() {
        return FailureException.late(
                "the usage was not ready within the request's timeout; a longer prefix takes less time");
    }

    /** Ends the scans after their current step. */
    @Override
    public void close() {
        stopping = true;
    }
}
