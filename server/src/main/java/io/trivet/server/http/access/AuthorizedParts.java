package io.trivet.server.http.access;

import io.trivet.server.auth.Authorization;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Body;
import org.jspecify.annotations.Nullable;

/** Aborts a long response when the request's token is no longer valid. The client notices the abort. */
record AuthorizedParts(Body.Parts parts, Authorization authorization) implements Body.Parts {

    /** @throws FailureException when the token is invalid already, or not confirmed; then nothing of the response is sent */
    static Body.InParts of(Body.InParts body, Authorization authorization) {
        try {
            authorization.requireCurrent();
            authorization.requireConfirmed();
        } catch (FailureException e) {
            body.executor().execute(body.parts()::close);
            throw e;
        }
        return new Body.InParts(new AuthorizedParts(body.parts(), authorization), body.executor(), body.trailers());
    }

    @Override
    public byte @Nullable [] next() {
        authorization.requireCurrent();
        return parts.next();
    }

    @Override
    public boolean rewind() {
        return parts.rewind();
    }

    @Override
    public long positionBytes() {
        return parts.positionBytes();
    }

    @Override
    public void close() {
        parts.close();
    }
}
