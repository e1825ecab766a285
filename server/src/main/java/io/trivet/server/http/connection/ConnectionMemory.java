package io.trivet.server.http.connection;

import io.trivet.server.flow.Quota;

/** Memory that a connection takes of a quota, and returns at once when it has closed. Thread-safe. */
final class ConnectionMemory {
    private final Quota quota;
    private long bytes;
    private boolean isReleased;

    ConnectionMemory(Quota quota) {
        this.quota = quota;
    }

    /** Counts a change in bytes, even above the quota's limit. Does nothing after {@link #release}. */
    synchronized void add(long change) {
        if (!isReleased) {
            bytes += change;
            quota.take(change);
        }
    }

    /** Idempotent. */
    synchronized void release() {
        add(-bytes);
        isReleased = true;
    }
}
