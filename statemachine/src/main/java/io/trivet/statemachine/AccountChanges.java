package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.Database.Batch;

/** Changes users and roles, and turns authentication on and off. Single use, on the apply thread. */
final class AccountChanges {
    private final ApplyBatch pending;
    private final Batch batch;
    private final Tokens tokens;

    AccountChanges(ApplyBatch pending) {
        this.pending = pending;
        this.batch = pending.batch();
        this.tokens = pending.tokens();
    }

    /** Applies a change. The proposer validated it against all accounts, so it is rejected if any has changed since. */
    Outcome change(Command.ChangeAccounts command, long index) {
        if (command.revision() != tokens.revision()) {
            return pending.rejected(Reason.ACCOUNTS_CHANGED);
        } else if (!change(command.change(), index)) {
            return pending.rejected(Reason.TOO_MANY_TOKENS);
        }
        return new Outcome.TokenWritten(pending.state().revision());
    }

    Outcome require(Command.RequireTokens command) {
        if (!command.isAutomatic() || tokens.requirement().leadsTo(command.requirement())) {
            tokens.require(batch, command.requirement());
            pending.flush(); // a starting node serves before it replays the log
        }
        return new Outcome.TokenWritten(pending.state().revision());
    }

    /** Applies a change. Returns false if it would exceed the limits on tokens and roles. */
    boolean change(AccountChange change, long index) {
        boolean usersEnabled = tokens.usersEnabled();
        boolean fits = true;
        if (change instanceof AccountChange.Enable enable) {
            usersEnabled = enable.isOn();
            pending.flush(); // it is in the log too, but a starting node serves before it replays the log
        } else if (change instanceof AccountChange.PutUser put) {
            pending.expireTokens(); // expired tokens count toward the limits
            fits = tokens.put(batch, new Token(put.id(), put.name(), put.hash(), put.login(), index));
        } else if (change instanceof AccountChange.DeleteUser delete) {
            tokens.remove(batch, delete.id());
        } else if (change instanceof AccountChange.PutRole put) {
            Role role = put.role();
            fits = tokens.putRole(batch, new Role(role.name(), role.allow(), index));
        } else if (change instanceof AccountChange.DeleteRole delete) {
            tokens.removeRole(batch, delete.name(), index);
        }
        if (fits) {
            tokens.changed(batch, usersEnabled);
        }
        return fits;
    }
}
