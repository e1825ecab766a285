package io.trivet.client;

import io.trivet.client.http.CallResult;

/**
 * The condition of a write did not hold, so nothing was written. Read the record again, and retry:
 *
 * <pre>{@code
 * while (true) {
 *     KeyValue hosts = client.get("config/hosts").orElseThrow();
 *     try {
 *         client.put("config/hosts", hosts.text() + " db4", o -> o.ifRevision(hosts.modRevision()));
 *         break;
 *     } catch (ConditionFailedException e) {
 *         // another client was faster
 *     }
 * }
 * }</pre>
 */
public final class ConditionFailedException extends TrivetException {
    private final long modRevision;

    /**
     * Creates an exception as for a node's response, with the status 412.
     *
     * @param modRevision the revision of the current record, or 0 if there is none
     */
    public ConditionFailedException(String message, long modRevision) {
        super(message, 412, "precondition_failed");
        this.modRevision = modRevision;
    }

    ConditionFailedException(CallResult response) {
        super(response, "");
        this.modRevision = response.number("ETag");
    }

    /** Returns the revision that wrote the current record, or 0 if there is none. */
    public long modRevision() {
        return modRevision;
    }
}
