package io.trivet.server.auth;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the sender of a request may do: the permissions of the token that came with it. All that is refused is refused here. Each request has
 * one of its own.
 */
public final class Authorization {
    /** Why a client has its permissions, which may change while its request lasts. Thread-safe; no method blocks. */
    interface Grant {
        /** See {@link Authorization#token}. */
        @Nullable TokenVersion version();

        /** See {@link Authorization#isCurrent}. */
        boolean isCurrent();

        /** See {@link Authorization#now}; null when the client may do nothing any more. */
        default @Nullable Authorization now(Authorization before) {
            return isCurrent() ? before : null;
        }

        /** See {@link Authorization#lasting}. */
        default Grant lasting() {
            return this;
        }
    }

    /** A grant that the store does not have. */
    private record Unstored(@Nullable TokenVersion version, BooleanSupplier current) implements Grant {
        @Override
        public boolean isCurrent() {
            return current.getAsBoolean();
        }
    }

    private final Caller caller;
    private final Permissions permissions;
    private final Grant grant;
    private volatile boolean checked;

    Authorization(Caller caller, Permissions permissions, Grant grant) {
        this.caller = caller;
        this.permissions = permissions;
        this.grant = grant;
    }

    /**
     * Of a client that needs no token of the store.
     *
     * @param token see {@link TokenVersion#ofRoot}
     * @param current whether the client still has these permissions
     */
    static Authorization of(
            Caller caller, Permissions permissions, @Nullable TokenVersion token, BooleanSupplier current) {
        return new Authorization(caller, permissions, new Unstored(token, current));
    }

    public Caller caller() {
        return caller;
    }

    public List<Permission> allow() {
        return permissions.list();
    }

    /** Whether a handler has checked a permission. */
    public boolean wasChecked() {
        return checked;
    }

    /** Whether the token is as it was, as far as this node knows. */
    public boolean isCurrent() {
        return grant.isCurrent();
    }

    /**
     * What the same client may do now, as far as this node knows: more or less than before. For the next message of a stream.
     *
     * @throws FailureException when its token has ended
     */
    public Authorization now() {
        Authorization now = grant.now(this);
        if (now == null) {
            throw FailureException.tokenEnded();
        }
        return now;
    }

    /** Whether the same client may do nothing any more, so that {@link #now} throws. */
    public boolean hasEnded() {
        return grant.now(this) == null;
    }

    /** Whether the same client may still read a range, whatever else it has lost. Any thread. */
    public boolean mayStillRead(KeyRange range) {
        Authorization now = grant.now(this);
        return now != null && now.permissions.allow(Access.READ, range);
    }

    /** The same permissions for a watch or for renewals of etcd's API that begin now: see {@link OpenAccess}. */
    public Authorization lasting() {
        return new Authorization(caller, permissions, grant.lasting());
    }

    /** @throws FailureException when the token has ended or was changed, and what it allows has to be found out anew */
    public void requireCurrent() {
        if (!isCurrent()) {
            throw FailureException.tokenEnded();
        }
    }

    /**
     * Requires a permission for something.
     *
     * @param range to which keys, all of them; null for what is not about keys
     * @throws FailureException that says what is missing
     */
    public void require(Access access, @Nullable KeyRange range) {
        require(access, range, range == null ? "" : KeyText.of(range));
    }

    /**
     * The same where the caller has not named the range, and is not to learn it.
     *
     * @param what says instead what the permission is missing for
     */
    public void require(Access access, @Nullable KeyRange range, String what) {
        checked = true;
        if (!permissions.allow(access, range)) {
            throw missing(access, what.isEmpty() ? "" : " on " + what);
        }
    }

    /** Requires a permission for some keys, whichever they are. */
    public void requireSome(Access access) {
        checked = true;
        if (!allowsAll() && keys(access).isEmpty()) {
            throw missing(access, " on any key");
        }
    }

    /**
     * Requires a permission for everything, unless the request is about what belongs to the caller.
     *
     * @throws FailureException that says what is missing
     */
    public void requireAdminOr(boolean isOwn) {
        if (isOwn) {
            markChecked();
        } else {
            require(Access.ADMIN, null);
        }
    }

    private FailureException missing(Access access, String where) {
        String name = caller.name().isEmpty() ? caller.token() : caller.name();
        return new FailureException(new Failure.Forbidden("the token " + KeyText.quoted(name) + " lacks "
                + (access == Access.WRITE_ONLY ? Access.WRITE : access).word() + where));
    }

    /** The failure of a client that lacks a permission for keys that a lease has. Which these are is not said. */
    public FailureException mayNotReadLease() {
        return missing(Access.READ, " on all keys of the lease");
    }

    /** The failure of a client that may not use a lease: write to it, renew it or end it. */
    public FailureException mayNotUseLease() {
        return missing(Access.WRITE, " on all keys of the lease; one without keys is for the token that made it");
    }

    /** Requires all permissions that a write needs; those for the keys of {@link CommandAccess#leases} are left. */
    public void require(Write write) {
        CommandAccess.require(write, this);
    }

    /** Whether there is nothing that it does not allow. */
    public boolean allowsAll() {
        return permissions.allow(Access.ADMIN, null);
    }

    /** The keys to which it allows something, as ranges. */
    public List<KeyRange> keys(Access access) {
        return permissions.keys(access);
    }

    /** Whether it allows something with each of these keys. */
    public boolean allows(Access access, List<byte[]> keys) {
        return keys.stream().map(KeyRange::ofKey).allMatch(key -> permissions.allow(access, key));
    }

    /** Says that there is nothing to check. */
    void markChecked() {
        checked = true;
    }

    /** What binds a write to the token as it is now; null where tokens are off. */
    public @Nullable TokenVersion token() {
        return grant.version();
    }
}
