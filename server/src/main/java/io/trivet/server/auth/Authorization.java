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
import org.jspecify.annotations.Nullable;

/**
 * What the sender of a request may do: the permissions of the token that came with it. Every denial is decided here.
 * Each request has its own instance.
 */
public final class Authorization {
    /** The source of a client's permissions, which may change during its request. Thread-safe; no method blocks. */
    interface Grant {
        /** See {@link Authorization#token}. */
        default @Nullable TokenVersion version() {
            return null;
        }

        /** See {@link Authorization#isCurrent}. */
        boolean isCurrent();

        /** See {@link Authorization#now}; null when the client has lost all access. */
        default @Nullable Authorization now(Authorization before) {
            return isCurrent() ? before : null;
        }

        /** See {@link Authorization#requireConfirmed}. */
        default boolean isConfirmed() {
            return true;
        }

        /** Whether the client only renews the leases from before authentication was on: see {@link OpenAccess}. */
        default boolean isForOldLeases() {
            return false;
        }

        /** See {@link Authorization#lasting}. */
        default Grant lasting() {
            return this;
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

    /** Whether the token is unchanged, as far as this node knows. */
    public boolean isCurrent() {
        return grant.isCurrent();
    }

    /**
     * Returns the client's current permissions, as far as this node knows, for the next message of a stream. They may
     * have grown or shrunk.
     *
     * @throws FailureException when its token has expired or was revoked
     */
    public Authorization now() {
        Authorization now = grant.now(this);
        if (now == null) {
            throw FailureException.tokenInvalidated();
        }
        return now;
    }

    /** Whether the client has lost all access, so that {@link #now} throws. */
    public boolean hasLostAccess() {
        return grant.now(this) == null;
    }

    /** Whether the client may still read a range, whatever other permissions it has lost. Thread-safe. */
    public boolean mayStillRead(KeyRange range) {
        Authorization now = grant.now(this);
        return now != null && now.permissions.allow(Access.READ, range);
    }

    /** Returns these permissions for a renewal stream of etcd's API that begins now: see {@link OpenAccess}. */
    public Authorization lasting() {
        return new Authorization(caller, permissions, grant.lasting());
    }

    /**
     * @throws FailureException when the token has expired, or was revoked or changed, so that the client must be
     *     authorized again
     */
    public void requireCurrent() {
        if (!isCurrent()) {
            throw FailureException.tokenInvalidated();
        }
    }

    /**
     * Requires that the cluster has confirmed the client's access within {@code auth.max_stale}: a partitioned node does
     * not learn of a revocation. A linearizable read is such a confirmation, so this is checked after a read.
     *
     * @throws FailureException when the client must not be given this node's data
     */
    public void requireConfirmed() {
        if (!grant.isConfirmed()) {
            throw FailureException.unavailable(
                    Failure.Cause.TOO_STALE,
                    "no leader has confirmed this node's tokens and users within auth.max_stale, so it cannot tell who may"
                            + " read; ask another node, or use a root token of this node's configuration");
        }
    }

    /**
     * Requires a permission.
     *
     * @param range the keys, all of which it must cover; null if the operation is not about keys
     * @throws FailureException that says what is missing
     */
    public void require(Access access, @Nullable KeyRange range) {
        require(access, range, range == null ? "" : KeyText.of(range));
    }

    /**
     * Requires a permission for a range that the caller has not named, and must not learn.
     *
     * @param what stands for the range in the message
     */
    public void require(Access access, @Nullable KeyRange range, String what) {
        checked = true;
        if (!permissions.allow(access, range)) {
            throw missing(access, what.isEmpty() ? "" : " on " + what);
        }
    }

    /** Requires a permission for at least one key. */
    public void requireSome(Access access) {
        checked = true;
        if (!allowsAll() && keys(access).isEmpty()) {
            throw missing(access, " on any key");
        }
    }

    /**
     * Requires the admin permission, unless the request is about what belongs to the caller.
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

    /** Requires a root token of the configuration. No stored token or user is enough, nor is a node on which tokens are off. */
    void requireRoot() {
        checked = true;
        if (!caller.token().equals(TokenVersion.ROOT.id())) {
            throw new FailureException(
                    new Failure.Forbidden("this needs the root token, at a node that has it in its configuration"));
        }
    }

    private FailureException missing(Access access, String where) {
        String name = caller.name().isEmpty() ? caller.token() : caller.name();
        return new FailureException(new Failure.Forbidden("the token " + KeyText.quoted(name) + " lacks "
                + (access == Access.WRITE_ONLY ? Access.WRITE : access).word() + where));
    }

    /** The failure of a client that may not read all keys of a lease. It does not name the keys. */
    public FailureException mayNotReadLease() {
        return missing(Access.READ, " on all keys of the lease");
    }

    /** The failure of a client that may not use a lease: write to it, renew it or revoke it. */
    public FailureException mayNotUseLease() {
        return missing(
                Access.WRITE,
                " on all keys of the lease; one without keys is for the token that made it, and only admin revokes one that root has shared");
    }

    /** Requires all permissions that a write needs, except those for the keys of {@link CommandAccess#leases}. */
    public void require(Write write) {
        CommandAccess.require(write, this);
    }

    /** Whether the client may do everything. */
    public boolean allowsAll() {
        return permissions.allow(Access.ADMIN, null);
    }

    /** Whether the client may use every lease; otherwise {@link LeaseAccess} decides. */
    public boolean usesAnyLease() {
        return allowsAll() && !grant.isForOldLeases();
    }

    /** The ranges of keys to which the client has this access. */
    public List<KeyRange> keys(Access access) {
        return permissions.keys(access);
    }

    /** Whether the client has this access to each of these keys. */
    public boolean allows(Access access, List<byte[]> keys) {
        return keys.stream().map(KeyRange::ofKey).allMatch(key -> permissions.allow(access, key));
    }

    /** Records that the request needs no check. */
    void markChecked() {
        checked = true;
    }

    /** The version that binds a write to the token's current state; null if tokens are off. */
    public @Nullable TokenVersion token() {
        return grant.version();
    }
}
