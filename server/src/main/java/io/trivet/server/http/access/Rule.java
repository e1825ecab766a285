package io.trivet.server.http.access;

import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Response;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** What a token must allow for a call. Checked before the body is read, except for {@link #IN_HANDLER}. */
public enum Rule {
    /** No token is needed. */
    OPEN,
    /** Any valid token is enough. */
    ANY_TOKEN,
    /** The token must allow reading the key in the path. */
    READ_KEY,
    /** The token must allow writing the key in the path. */
    WRITE_KEY,
    /** The token must allow writing all keys with the prefix in the path. */
    WRITE_PREFIX,
    /** The token must allow reading all keys. */
    READ_ALL,
    OPERATE,
    /** Like {@link #OPERATE}, but checked against this node's own tokens, for calls that must work without a quorum. */
    OPERATE_ALONE,
    /** The token must allow backups. Checked against this node's own tokens, as a stale backup needs no quorum. */
    BACKUP,
    ADMIN,
    /**
     * The handler checks the permissions, which depend on the parameters or the body. A response without such a check
     * is not sent.
     */
    IN_HANDLER;

    /**
     * Checks that a caller has the permissions of this rule.
     *
     * @param key the key in the path; empty if there is none
     * @throws FailureException that names the missing permission
     */
    public void check(Authorization authorization, byte[] key) {
        switch (this) {
            case OPEN, ANY_TOKEN, IN_HANDLER -> {}
            case READ_KEY -> authorization.require(Access.READ, KeyRange.ofKey(key));
            case WRITE_KEY -> authorization.require(Access.WRITE, KeyRange.ofKey(key));
            case WRITE_PREFIX -> authorization.require(Access.WRITE, KeyRange.ofPrefix(key));
            case READ_ALL -> authorization.require(Access.READ, KeyRange.ALL);
            case OPERATE, OPERATE_ALONE -> authorization.require(Access.OPERATE, null);
            case BACKUP -> authorization.require(Access.BACKUP, null);
            case ADMIN -> authorization.require(Access.ADMIN, null);
        }
    }

    /**
     * Checks the token again before a response is sent: the data was read after the call was authorized, and this node
     * may have learned only then that the token is no longer valid. A write needs no check, as it was bound to its
     * token.
     *
     * @param response null when there was a failure
     * @param failure reveals data too, such as that a key does not exist
     * @throws FailureException when the token has expired, or was revoked or changed, or is not confirmed
     */
    public Response checked(
            @Nullable Response response, @Nullable Throwable failure, Authorization authorization, boolean write) {
        if (response == null) {
            if (!write && this != OPERATE) {
                authorization.requireCurrent();
                if (readsData() && revealsData(Objects.requireNonNull(failure))) {
                    authorization.requireConfirmed();
                }
            }
            throw new CompletionException(Threads.unwrap(Objects.requireNonNull(failure)));
        } else if (this == IN_HANDLER && !authorization.wasChecked()) {
            throw new IllegalStateException("a response was made without asking whether the caller may have it");
        } else if (this == OPEN || write || response.body() instanceof Body.Pushed) { // its sender checks the token
            return response;
        } else if (response.body() instanceof Body.InParts parts) {
            return response.with(AuthorizedParts.of(parts, authorization));
        } else if (this != OPERATE) { // an operation has had its effect, and checked the token with the cluster before
            authorization.requireCurrent();
            if (readsData()) {
                authorization.requireConfirmed();
            }
        }
        return response;
    }

    /** The other calls are about the node and its cluster. An operator needs them most when there is no quorum. */
    private boolean readsData() {
        return this != ANY_TOKEN && this != OPERATE_ALONE;
    }

    private static boolean revealsData(Throwable failure) {
        Failure known = Failure.of(failure);
        return !(known instanceof Failure.Unavailable || known instanceof Failure.Late);
    }
}
