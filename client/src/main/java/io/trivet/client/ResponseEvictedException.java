package io.trivet.client;

import io.trivet.client.http.CallResult;

/**
 * A transaction was applied by an earlier attempt, and the cluster no longer has its results. A further retry learns no
 * more. Do not send it again with another idempotency key: that would apply it twice.
 */
public final class ResponseEvictedException extends OutcomeUnknownException {
    private final long revision;
    private final boolean succeeded;

    ResponseEvictedException(CallResult response) {
        super(response, "");
        this.revision = response.number("Kv-Revision");
        this.succeeded = response.problem().path("succeeded").asBoolean();
    }

    /** Returns the revision of the transaction. */
    public long revision() {
        return revision;
    }

    /** Returns whether its comparisons held. */
    public boolean succeeded() {
        return succeeded;
    }
}
