package io.trivet.server.service;

import com.google.common.collect.AbstractIterator;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.expiry.Lease;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The leases at one moment, to be read page by page. Reading blocks. It fails with {@link FailureException} once the
 * node has installed a snapshot, so that no response mixes two moments. Thread-safe.
 */
public final class LeaseView implements AutoCloseable {
    private static final int PAGE_ENTRIES = 1_000;

    /** JSON may need six bytes for one, so a page of keys is well below a part of a response. */
    private static final int PAGE_KEY_BYTES = FlowLimits.PART_BYTES / 8;

    private final StoreAccess access;
    private final HeldView view;

    LeaseView(StoreAccess access, HeldView view) {
        this.access = access;
        this.view = view;
    }

    /** The lease with this ID, or null. */
    public @Nullable Lease lease(long id) {
        return read(store -> Optional.ofNullable(store.lease(id))).orElse(null);
    }

    /** All leases, in the order of their IDs. */
    public Iterable<List<Lease>> leases() {
        return pages(0L, (store, after) -> store.leases(after, PAGE_ENTRIES), Lease::id);
    }

    /** The keys of a lease, in order. */
    public Iterable<List<byte[]>> keys(long id) {
        return pages(
                new byte[0],
                (store, start) -> store.keysOfLease(id, start, PAGE_ENTRIES, PAGE_KEY_BYTES),
                last -> Arrays.copyOf(last, last.length + 1));
    }

    /** @param after the position of the next page, given the last element of a page */
    private <P, T> Iterable<List<T>> pages(P start, BiFunction<StoreView, P, List<T>> pageAt, Function<T, P> after) {
        return () -> new AbstractIterator<>() {
            private P position = start;

            @Override
            protected @Nullable List<T> computeNext() {
                List<T> page = read(store -> pageAt.apply(store, position));
                if (page.isEmpty()) {
                    return endOfData();
                }
                position = after.apply(page.getLast());
                return page;
            }
        };
    }

    private <T> T read(Function<StoreView, T> read) {
        T result = access.fromStore(() -> view.read(read));
        if (result == null) {
            throw FailureException.unavailable(
                    Failure.Cause.TOO_STALE, "this node has installed a snapshot while it was reading the leases");
        }
        return result;
    }

    @Override
    public void close() {
        view.close();
    }
}
