package io.trivet.server.auth;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.Write;
import java.util.LinkedHashSet;
import java.util.Set;

/** The permissions that a write needs. They depend only on the write, not on the API call that made it. Stateless. */
public final class CommandAccess {
    private CommandAccess() {}

    static void require(Write write, Authorization authorization) {
        HeldLock lock = write.lock();
        if (lock != null) {
            authorization.require(Access.READ, KeyRange.ofKey(lock.key()));
        }
        require(write.command(), authorization);
    }

    private static void require(Command command, Authorization authorization) {
        switch (command) {
            case Command.Put put -> authorization.require(Access.WRITE_ONLY, KeyRange.ofKey(put.key()));
            case Command.Delete delete -> authorization.require(Access.WRITE, KeyRange.ofKey(delete.key()));
            case Command.Transaction transaction -> {
                transaction.comparisons().forEach(comparison -> authorization.require(Access.READ, comparison.range()));
                transaction.operations().forEach(operation -> require(operation, authorization));
                authorization.markChecked(); // there may be none
            }
            case Command.Lock lock -> authorization.require(Access.WRITE, KeyRange.ofKey(lock.key()));
            case Command.RenewLock renew -> authorization.require(Access.WRITE, KeyRange.ofKey(renew.key()));
            case Command.GrantLease _, Command.RenewLease _, Command.RevokeLease _ ->
                authorization.requireSome(Access.WRITE_ONLY);
            case Command.Compact _ ->
                authorization.require(Access.WRITE, KeyRange.ALL); // a client that may delete all keys may compact
            case Command.RequireTokens _ -> authorization.requireRoot();
            default -> authorization.require(Access.ADMIN, null);
        }
    }

    private static void require(Operation operation, Authorization authorization) {
        authorization.require(access(operation), operation.range());
    }

    /** A write that reveals nothing about the previous record needs no read permission. */
    private static Access access(Operation operation) {
        if (!operation.isWrite()) {
            return Access.READ;
        }
        boolean isSilent = operation instanceof Operation.Put
                || operation instanceof Operation.Delete
                || operation instanceof Operation.DeleteRange;
        return isSilent && !operation.returnsRecords() ? Access.WRITE_ONLY : Access.WRITE;
    }

    /**
     * The leases that a command renews, revokes or attaches records to. The client must be allowed to write all their
     * keys.
     */
    public static Set<Long> leases(Command command) {
        Set<Long> leases = new LinkedHashSet<>();
        if (command instanceof Command.RenewLease renew) {
            leases.add(renew.lease());
        } else if (command instanceof Command.RevokeLease end) {
            leases.add(end.lease());
        } else if (command instanceof Command.Put put) {
            add(put.lifetime(), leases);
        } else if (command instanceof Command.Lock lock) {
            add(lock.request().lifetime(), leases);
        } else if (command instanceof Command.Transaction transaction) {
            transaction.operations().forEach(operation -> add(operation.lifetime(), leases));
        }
        return leases;
    }

    private static void add(Lifetime lifetime, Set<Long> leases) {
        if (lifetime instanceof Lifetime.OfLease of) {
            leases.add(of.lease());
        }
    }
}
