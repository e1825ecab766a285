package io.trivet.server.service;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.expiry.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads of leases. Writes of leases go through {@link WriteService}. Thread-safe; only {@link #next}
 * and {@link #keysAfter} may block.
 */
public final class LeaseService {
    private static final int PAGE = 1_000;

    private final StoreAccess access;
    private final Store store;
    private final Executor workers;

    /** A lease with the keys of its records: the first page, or all. */
    public record LeaseKeys(Lease lease, List<byte[]> keys) {}

    /** @param workers read the store */
    public LeaseService(StoreAccess access, Store store, Executor workers) {
        this.access = access;
        this.store = store;
        this.workers = workers;
    }

    /** Reads a lease; completes with null when there is none with this id. */
    public CompletableFuture<@Nullable LeaseKeys> lease(long id, Duration timeout, Executor thread) {
        return lease(id, PAGE, timeout, thread);
    }

    /** Reads a lease with the keys of all its records; completes with null when there is none with this id. */
    public CompletableFuture<@Nullable LeaseKeys> leaseWithAllKeys(long id, Duration timeout, Executor thread) {
        return lease(id, Lease.MAX_KEYS, timeout, thread);
    }

    private CompletableFuture<@Nullable LeaseKeys> lease(long id, int maxKeys, Duration timeout, Executor thread) {
        return readLinearizably(timeout, thread, view -> {
            Lease lease = view.lease(id);
            return lease == null ? null : new LeaseKeys(lease, view.keysOfLease(id, new byte[0], maxKeys));
        });
    }

    /** Reads the ids of all leases, sorted. */
    public CompletableFuture<List<Long>> ids(ReadOptions options, Executor thread) {
        return access.whenFresh(options, thread, workers, () -> {
            List<Long> ids = new ArrayList<>();
            for (List<Lease> page = next(0); !page.isEmpty(); page = next(ids.get(ids.size() - 1))) {
                page.forEach(lease -> ids.add(lease.id()));
            }
            return ids;
        });
    }

    /** Checks whether each key of a lease lies in one of the ranges. */
    public CompletableFuture<Boolean> areKeysWithin(long id, List<KeyRange> ranges, Duration timeout, Executor thread) {
        return readLinearizably(timeout, thread, view -> view.areKeysOfLeaseWithin(id, ranges));
    }

    /** Checks a rule about leases. The rule may block. */
    public CompletableFuture<Boolean> check(Predicate<StoreView> rule, ReadOptions options, Executor thread) {
        return access.whenFresh(options, thread, workers, () -> access.view(rule::test));
    }

    private <T> CompletableFuture<T> readLinearizably(Duration timeout, Executor thread, Function<StoreView, T> read) {
        return access.whenFresh(ReadOptions.linearizable(timeout), thread, workers, () -> access.view(read));
    }

    /** Whether these keys are the last page, because it is not full. */
    public static boolean isLastPage(List<byte[]> keys) {
        return keys.size() < PAGE;
    }

    /** The page of a lease's keys after this key; empty after the last. Blocks. */
    public List<byte[]> keysAfter(long id, byte[] key) {
        return access.view(view -> view.keysOfLease(id, Arrays.copyOf(key, key.length + 1), PAGE));
    }

    /** Reads the first leases, in the order of their ids. */
    public CompletableFuture<List<Lease>> leases(Duration timeout, Executor thread) {
        return access.whenFresh(ReadOptions.linearizable(timeout), thread, workers, () -> next(0));
    }

    /** The store's revision. */
    public long revision() {
        return store.revision();
    }

    /** The page of leases after an id; empty after the last. Blocks. */
    public List<Lease> next(long afterId) {
        return access.view(view -> view.leases(afterId, PAGE));
    }
}
