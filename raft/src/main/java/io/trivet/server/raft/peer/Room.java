package io.trivet.server.raft.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * How much more data a member can take before it has reclaimed space, and what history it needs to be rid of.
 *
 * @param largeBytes how many bytes of large writes it can take; negative while it is beyond a limit
 * @param smallBytes the same for small writes, which may go somewhat beyond the limits
 * @param compactionGoal the revision up to which history has to give way: 0 for none, or {@link #ALL_HISTORY}
 */
public record Room(long largeBytes, long smallBytes, long compactionGoal) {
    /** The goal of a member that is full, and cannot afford any history. Whatever is deleted has to be compacted at once. */
    public static final long ALL_HISTORY = Long.MAX_VALUE;

    /** The room of a member that does not report any. It limits nothing, and sums with it do not overflow. */
    public static final Room UNKNOWN = new Room(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, 0);

    /** Whether large writes have to wait. */
    public boolean isUsedUp() {
        return largeBytes < 0;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(largeBytes);
        out.writeLong(smallBytes);
        out.writeLong(compactionGoal);
    }

    static Room read(DataInputStream in) throws IOException {
        return new Room(in.readLong(), in.readLong(), in.readLong());
    }
}
