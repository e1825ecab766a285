package io.trivet.server.service;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The cluster's tokens, users and roles; they are written as keys are. Thread-safe; no method blocks. */
public final class TokenService {
    private final KeyValueService keys;
    private final Store store;

    public TokenService(KeyValueService keys, Store store) {
        this.keys = keys;
        this.store = store;
    }

    /** Those that this node knows of. */
    public Accounts known() {
        return store.accounts();
    }

    /** All that there are, as a linearizable read. */
    public CompletableFuture<Accounts> latest(Duration timeout, Executor thread) {
        ReadOptions options = ReadOptions.linearizable(timeout);
        return keys.whenFresh(options, thread, thread, store::accounts);
    }

    /** Makes a change in the name of this node, unless the accounts have changed since they were as given. */
    public CompletableFuture<Outcome> tryChange(Accounts all, AccountChange change, Duration timeout, Executor thread) {
        return keys.write(
                new Write(new Command.ChangeAccounts(all.revision(), change), root(), null, null), timeout, thread);
    }

    /** What binds the writes of a root token of the configuration; see {@link TokenVersion#ofRoot}. */
    public @Nullable TokenVersion root() {
        return TokenVersion.ofRoot(store.level());
    }

    /** How many milliseconds a token lasts on; 0 when it is over, {@link Long#MAX_VALUE} for ever. */
    public long left(Token token) {
        return token.expiry() == null ? Long.MAX_VALUE : token.expiry().left(keys.clusterMillis());
    }
}
