package io.trivet.server.http.access;

import io.trivet.server.auth.Authorization;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Body;
import org.jspecify.annotations.Nullable;

/** Ends a long answer when the token ends that it was asked for with: the client notices that it was cut off. */
record AuthorizedParts(Body.Parts parts, Authorization authorization) implements Body.Parts {

    /** @throws FailureException when the token has ended already; then nothing is sent of the answer */
    static Body.InParts of(Body.InParts body, Authorization authorization) {
        try {
            authorization.requireCurrent();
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
    public boolean back() {
        return parts.back();
    }

    @Override
    public void close() {
        parts.close();
    }
}
