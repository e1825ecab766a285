package io.trivet.server.service;

import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The cluster's tokens, users and roles. Their writes go through {@link WriteService}. Thread-safe; no method
 * blocks.
 */
public final class TokenService {
    /** How long the check of a client's credentials may wait in a queue. It precedes the request's own timeouts. */
    private static final QueueTimeout CHECK_QUEUE = QueueTimeout.of(Duration.ofMinutes(1));

    private final StoreAccess access;
    private final WriteService writes;
    private final Store store;
    private final Duration maxStale;
    private final InstantSource wallClock;

    /**
     * @param maxStale how long the accounts count as confirmed after a read-index round
     * @param wallClock can end a token before the cluster's time does, but never later
     */
    public TokenService(
            StoreAccess access, WriteService writes, Store store, Duration maxStale, InstantSource wallClock) {
        this.maxStale = maxStale;
        this.wallClock = wallClock;
        this.access = access;
        this.writes = writes;
        this.store = store;
    }

    /** The accounts in this node's store, which may be stale. */
    public Accounts known() {
        return store.accounts();
    }

    /** Whether {@link #known} is recent enough. After a start it may have any age, until the cluster confirms it. */
    public boolean isConfirmed() {
        Duration staleness = access.staleness();
        return staleness != null && staleness.compareTo(maxStale) <= 0;
    }

    /** Reads all accounts linearizably, to check a client's credentials. */
    public CompletableFuture<Accounts> latest(Duration timeout, Executor thread) {
        return latest(ReadOptions.linearizable(timeout, CHECK_QUEUE), thread);
    }

    /** Reads all accounts. */
    public CompletableFuture<Accounts> latest(ReadOptions options, Executor thread) {
        return access.whenFresh(options, thread, thread, store::accounts);
    }

    /** Makes a change on behalf of this node, unless the accounts have changed since {@code all} was read. */
    public CompletableFuture<Outcome> tryChange(Accounts all, AccountChange change, Duration timeout, Executor thread) {
        return writes.write(
                new Write(new Command.ChangeAccounts(all.revision(), change), TokenVersion.ROOT, null, null),
                timeout,
                CHECK_QUEUE,
                thread,
                WriteService.ResponseMemory.NONE);
    }

    /** See {@link Token#remainingMillis}. */
    public long remainingMillis(Token token) {
        return token.remainingMillis(access::clusterMillis, wallClock::millis);
    }
}
