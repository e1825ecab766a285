package io.trivet.server.http.etcd;

import io.trivet.server.failure.FailureException;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.outcome.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The TTL that the response to a grant or renewal may promise. etcd's clients count it from the response, whereas the store
 * counts from when the write entered the log. Thread-safe.
 *
 * @param countdown as in {@link StoreAccess#countdown}
 */
record LeasePromise(Outcome.Leased leased, ToLongFunction<ExpiryTime> countdown) {
    /** A write's ordinary latency, which does not cost a whole second of the TTL. Like the network's, a client has to allow for it. */
    private static final long PROMPT_MILLIS = 250;

    /**
     * Grants or renews a lease. If that has used up half of the TTL, the client's next renewal would come too late, so the
     * lease is renewed once more.
     */
    static CompletableFuture<LeasePromise> of(
            Command command, Function<Command, CompletableFuture<Outcome>> write, StoreAccess access) {
        return attempt(command, write, access)
                .thenCompose(first -> first.leftMillis() > first.ttlMillis() / 2
                        ? CompletableFuture.completedFuture(first)
                        : attempt(new Command.RenewLease(first.leased.lease()), write, access)
                                .exceptionally(failure -> first));
    }

    private static CompletableFuture<LeasePromise> attempt(
            Command command, Function<Command, CompletableFuture<Outcome>> write, StoreAccess access) {
        ToLongFunction<ExpiryTime> countdown = access.countdown();
        return write.apply(command).thenApply(outcome -> new LeasePromise((Outcome.Leased) outcome, countdown));
    }

    private long ttlMillis() {
        return leased.expiry().ttlMillis();
    }

    private long leftMillis() {
        return countdown.applyAsLong(leased.expiry());
    }

    /**
     * The whole seconds that are left now.
     *
     * @throws FailureException if there is none, as a TTL of 0 would say that the lease is gone
     */
    long seconds() {
        long left = leftMillis();
        if (ttlMillis() - left < PROMPT_MILLIS) {
            return TimeUnit.MILLISECONDS.toSeconds(ttlMillis());
        } else if (left < TimeUnit.SECONDS.toMillis(1)) {
            throw FailureException.unknown("the write took about as long as the lease's TTL");
        }
        return TimeUnit.MILLISECONDS.toSeconds(left);
    }
}
