package io.trivet.server.http.etcd.rpc;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Quota;

/**
 * The memory of a stream's messages, from their arrival until their responses are sent. They cannot wait for memory, as
 * a stream is always read. The stream's own reservation covers one short message. Used on the call's thread.
 */
public final class PendingMemory implements AutoCloseable {
    private static final long COVERED_BYTES = FlowLimits.REQUEST_BYTES / 2;

    private final Quota quota;

    /** How much passes although the quota is full. */
    private final long assuredBytes;

    private long bytes;
    private boolean isClosed;

    public PendingMemory(Quota quota) {
        this(quota, FlowLimits.SMALL_BYTES);
    }

    private PendingMemory(Quota quota, long assuredBytes) {
        this.quota = quota;
        this.assuredBytes = assuredBytes;
    }

    /** Counts renewals, and refuses none: etcd's client sends all that are due at once, and would lose its locks. */
    public static PendingMemory ofRenewals(Quota quota) {
        return new PendingMemory(quota, Long.MAX_VALUE);
    }

    /**
     * Counts a message of this length.
     *
     * @throws StatusException when the stream holds more than a small request, and the quota has no room
     */
    public void take(int length) {
        long after = bytes + FlowLimits.messageBytes(length);
        long more = inQuota(after) - inQuota(bytes);
        if (more > 0 && after <= assuredBytes) {
            quota.take(more);
        } else if (more > 0 && !quota.tryTake(more)) {
            throw EtcdErrors.TOO_MANY_PENDING.exception();
        }
        bytes = after;
    }

    public void release(int length) {
        shrinkTo(bytes - FlowLimits.messageBytes(length));
    }

    private void shrinkTo(long after) {
        long less = inQuota(bytes) - inQuota(after);
        if (less > 0) {
            quota.release(less);
        }
        bytes = after;
    }

    private long inQuota(long total) {
        return isClosed ? 0 : Math.max(0, total - COVERED_BYTES);
    }

    /** Releases everything, and counts nothing from now on. */
    @Override
    public void close() {
        shrinkTo(0);
        isClosed = true;
    }
}
