package io.trivet.server.service;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How long the renewal of a lease or lock is worth waiting for: one TTL from its arrival. A later response would promise time that may be
 * over. The TTL is read only if the renewal is late. Thread-safe; only {@link #ttlMillis} blocks.
 */
final class RenewalTime {
    /** The TTL of a lease or lock that this node's store does not have. The store may lag, so only the log can tell whether that has expired. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final long arrivedAt;
    private final Supplier<CompletableFuture<Long>> lookUp;
    private @Nullable CompletableFuture<Long> ttl;

    /** @param lookUp runs {@link #ttlMillis} on another thread */
    RenewalTime(Scheduler scheduler, Supplier<CompletableFuture<Long>> lookUp) {
        this.scheduler = scheduler;
        this.arrivedAt = scheduler.nanoTime();
        this.lookUp = lookUp;
    }

    /** Whether the lease or lock may still be alive. */
    synchronized boolean remains() {
        if (ttl == null) {
            ttl = lookUp.get().exceptionally(failure -> 0L);
        }
        return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - arrivedAt) < ttl.getNow(UNKNOWN);
    }

    /** Reads the TTL that a renewal gives. */
    static long ttlMillis(Command renewal, Store store) {
        ExpiryTime expiry = null;
        if (renewal instanceof Command.RenewLease renew) {
            Lease lease = store.view(view -> view.lease(renew.lease()));
            expiry = lease == null ? null : lease.expiry();
        } else if (renewal instanceof Command.RenewLock renew) {
            if (renew.ttlMillis() > 0) {
                return renew.ttlMillis();
            }
            KeyRecord lock = store.read(renew.key()).record();
            expiry = lock == null ? null : lock.expiry();
        }
        return expiry == null ? UNKNOWN : expiry.ttlMillis();
    }
}
