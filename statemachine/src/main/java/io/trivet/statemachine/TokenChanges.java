package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.accounts.WallDeadline;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/** Creates, changes and revokes tokens. Single use, on the apply thread. */
final class TokenChanges {
    private final ApplyBatch batch;

    TokenChanges(ApplyBatch batch) {
        this.batch = batch;
    }

    Outcome create(Command.CreateToken create, long index) {
        batch.expireTokens(); // expired tokens count toward the limits
        ExpiryTime expiry = create.ttlMillis() == 0
                ? null
                : ExpiryTime.from(batch.leases().time().millis(), create.ttlMillis());
        Token token = new Token(
                create.id(), create.name(), create.hash(), create.allow(), index, create.ttl(), expiry, null, null);
        boolean isStored = batch.level() >= Level.WALL_DEADLINES;
        return written(
                expiry == null ? token : token.with(new WallDeadline(batch.now() + create.ttlMillis(), isStored)));
    }

    Outcome store(Command.StoreWallDeadlines command) {
        for (Command.StoreWallDeadlines.TokenDeadline deadline : command.deadlines()) {
            Token token = find(deadline.id());
            if (token != null && token.expiry() != null && !token.storesWallDeadline()) {
                batch.tokens().put(batch.batch(), token.with(new WallDeadline(deadline.millis(), true)));
            }
        }
        return new Outcome.TokenWritten(batch.state().revision());
    }

    Outcome change(Command.ChangeToken change, long index) {
        Token token = find(change.id());
        return token == null ? batch.rejected(Reason.TOKEN_NOT_FOUND) : written(token.with(change.allow(), index));
    }

    private Outcome written(Token token) {
        return batch.tokens().put(batch.batch(), token)
                ? new Outcome.TokenWritten(batch.state().revision())
                : batch.rejected(Reason.TOO_MANY_TOKENS);
    }

    Outcome delete(Command.DeleteToken delete) {
        if (find(delete.id()) == null) {
            return batch.rejected(Reason.TOKEN_NOT_FOUND);
        }
        batch.tokens().remove(batch.batch(), delete.id());
        return new Outcome.TokenWritten(batch.state().revision());
    }

    /** Finds a token that is not a user. Users are changed by {@link AccountChanges}. */
    private @Nullable Token find(String id) {
        Token token = batch.tokens().find(id);
        return token == null || token.login() != null ? null : token;
    }
}
