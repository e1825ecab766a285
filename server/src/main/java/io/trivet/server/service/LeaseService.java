package io.trivet.server.service;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.expiry.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads of leases. Writes of leases go through {@link WriteService}. Thread-safe; no method blocks.
 */
public final class LeaseService {
    private final StoreAccess access;
    private final Store store;
    private final Executor workers;

    /** @param workers read the store */
    public LeaseService(StoreAccess access, Store store, Executor workers) {
        this.access = access;
        this.store = store;
        this.workers = workers;
    }

    /** Reads a lease; completes with null when there is none with this id. */
    public CompletableFuture<@Nullable Lease> lease(long id, Duration timeout, Executor thread) {
        return access.whenFresh(
                ReadOptions.linearizable(timeout), thread, workers, () -> access.view(view -> view.lease(id)));
    }

    /**
     * Reads leases or their keys, with no limit on their size.
     *
     * @param first starts reading, on a thread that may wait for the disk; unless it fails, it is responsible for
     *     closing the view
     */
    public <T> CompletableFuture<T> read(ReadOptions options, Executor thread, Function<LeaseView, T> first) {
        return access.whenFresh(options, thread, workers, () -> {
            LeaseView view = new LeaseView(access, access.fromStore(store::hold));
            try {
                return first.apply(view);
            } catch (RuntimeException | Error e) {
                view.close();
                throw e;
            }
        });
    }

    /** Checks whether each key of a lease lies in one of the ranges. */
    public CompletableFuture<Boolean> areKeysWithin(
            long id, List<KeyRange> ranges, ReadOptions options, Executor thread) {
        return check(view -> view.areKeysOfLeaseWithin(id, ranges), options, thread);
    }

    /** Checks a rule about leases. The rule may block. */
    public CompletableFuture<Boolean> check(Predicate<StoreView> rule, ReadOptions options, Executor thread) {
        return access.whenFresh(options, thread, workers, () -> access.view(rule::test));
    }

    /** The store's revision. */
    public long revision() {
        return store.revision();
    }
}
