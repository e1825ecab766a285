package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.Database.Batch;

/** Changes users and roles, and turns authentication on and off. The apply thread uses it, once. */
final class AccountChanges {
    private final ApplyBatch pending;
    private final Batch batch;
    private final Tokens tokens;

    AccountChanges(ApplyBatch pending) {
        this.pending = pending;
        this.batch = pending.batch();
        this.tokens = pending.tokens();
    }

    /** The proposer has decided by all accounts that it is right, so none may have changed since. */
    Outcome change(Command.ChangeAccounts command, long index) {
        if (command.revision() != tokens.revision()) {
            return pending.rejected(Reason.ACCOUNTS_CHANGED);
        } else if (!change(command.change(), index)) {
            return pending.rejected(Reason.TOO_MANY_TOKENS);
        }
        return new Outcome.TokenWritten(pending.state().revision());
    }

    /** Returns false when there is no room for it. */
    boolean change(AccountChange change, long index) {
        boolean isOn = tokens.isOn();
        boolean fits = true;
        if (change instanceof AccountChange.Enable enable) {
            isOn = enable.isOn();
            pending.flush(); // the log has it too, but a node that starts serves before it has read that
        } else if (change instanceof AccountChange.PutUser put) {
            pending.expireTokens(); // there may be no room otherwise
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
            tokens.changed(batch, isOn);
        }
        return fits;
    }
}
