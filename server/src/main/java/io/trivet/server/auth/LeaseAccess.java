package io.trivet.server.auth;

import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.expiry.Lease;

/**
 * Who may renew a lease, revoke it or attach records to it, unless the client {@link Authorization#usesAnyLease}.
 * Stateless.
 *
 * <p>A token must be allowed to write all keys of the lease or, while there are none, must have granted it. Otherwise any
 * token could attach a record, and lock the owner out. An empty lease of no token is open to all, as its client may have
 * logged in since. An empty one that is {@link Lease#SHARED} is there for any program, so every token may attach records to
 * it and renew it. None may revoke it, even when it has keys, or it would attach one first.
 */
public final class LeaseAccess {
    private LeaseAccess() {}

    /** Whether a client may use a lease in a command. One that does not exist is the command's concern. May block. */
    public static boolean allows(Authorization client, Command command, long id, StoreView view) {
        Lease lease = view.lease(id);
        if (lease == null) {
            return true;
        }
        String token = client.caller().token();
        boolean isOfNoToken = lease.token().isEmpty();
        if (token.isEmpty()) { // see OpenAccess: only a lease from before authentication was on has no token
            return isOfNoToken;
        }
        boolean isShared = lease.token().equals(Lease.SHARED);
        boolean revokes = command instanceof Command.RevokeLease;
        if (lease.keys() > 0) {
            return !(revokes && isShared) && view.areKeysOfLeaseWithin(id, client.keys(Access.WRITE_ONLY));
        }
        return lease.token().equals(token) || isOfNoToken || (isShared && !revokes);
    }
}
