package io.trivet.server.http.access;

import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Response;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** What a token must allow for a call. Decided before the body is read, but for {@link #IN_HANDLER}. */
public enum Rule {
    /** Nothing; not even a token is needed. */
    OPEN,
    /** Nothing, but there must be one. */
    ANY_TOKEN,
    /** To read the key in the path. */
    READ_KEY,
    /** To write the key in the path. */
    WRITE_KEY,
    /** To write all keys that begin with the path. */
    WRITE_PREFIX,
    /** To read all keys. */
    READ_ALL,
    OPERATE,
    /** The same by the tokens that this node knows, for what is done when there is no majority to ask. */
    OPERATE_ALONE,
    /** By the tokens that this node knows, too: a stale backup needs no quorum. */
    BACKUP,
    ADMIN,
    /** What the parameters or the body say, which the handler knows. An answer without such a decision is not sent. */
    IN_HANDLER;

    /**
     * Lets a caller pass.
     *
     * @param key in the path; empty where there is none
     * @throws FailureException that says what is missing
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
     * Checks an answer before it is sent: what it tells was read after the call was allowed, and this node may have heard only then that
     * the token has ended. A write was bound to its token.
     *
     * @param response null when there was a failure
     * @param failure tells something too, such as that there is no key
     * @throws FailureException when the token has ended or was changed
     */
    public Response checked(
            @Nullable Response response, @Nullable Throwable failure, Authorization authorization, boolean write) {
        if (response == null) {
            if (!write && this != OPERATE) {
                authorization.requireCurrent();
            }
            throw new CompletionException(Threads.unwrap(Objects.requireNonNull(failure)));
        } else if (this == IN_HANDLER && !authorization.wasChecked()) {
            throw new IllegalStateException("an answer was made without asking whether the caller may have it");
        } else if (this == OPEN || write || response.body() instanceof Body.Pushed) { // its sender sees to it
            return response;
        } else if (response.body() instanceof Body.InParts parts) {
            return response.with(AuthorizedParts.of(parts, authorization));
        } else if (this != OPERATE) { // which has done something, and asked the cluster before
            authorization.requireCurrent();
        }
        return response;
    }
}
