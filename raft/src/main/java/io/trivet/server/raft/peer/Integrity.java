package io.trivet.server.raft.peer;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Repair;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows about the integrity of its data.
 *
 * @param check the last check that it has started
 * @param isCorrupt whether it has found corruption that is not repaired yet
 * @param lastRepair null if it never needed one
 */
public record Integrity(
        Check check, boolean isCorrupt, @Nullable Repair lastRepair) {
    /** How a replica compares with those of the voters. The names are sent to other members. */
    public enum Verdict {
        /** No other voter has reported its digest. */
        UNKNOWN,
        /** The digest equals all that were reported, or those of a quorum. */
        EQUAL,
        DIFFERENT
    }

    /**
     * A member's part in a {@link io.trivet.statemachine.command.Command.Check}.
     *
     * @param index the index of the check's entry; 0 if the member has applied none since its start, or since it loaded
     *     a snapshot
     * @param scrubs whether it reads all its files too
     * @param isRunning whether it still reads, or waits for the digests of the others
     * @param progress how much it has read; the total is an estimate
     * @param digest the digest of its content; empty while it reads, and if it has failed
     * @param isCopy see {@link io.trivet.server.directory.CopyMarker}
     * @param verdict the verdict of this check, or of the previous one while this one runs
     */
    public record Check(
            long index,
            boolean scrubs,
            boolean isRunning,
            LoadingProgress progress,
            String digest,
            boolean isCopy,
            Verdict verdict) {
        public static final Check NONE = new Check(0, false, false, LoadingProgress.NONE, "", false, Verdict.UNKNOWN);

        public boolean isReading() {
            return isRunning && digest.isEmpty();
        }
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(check.index());
        out.writeBoolean(check.scrubs());
        out.writeBoolean(check.isRunning());
        out.writeLong(check.progress().loadedBytes());
        out.writeLong(check.progress().totalBytes());
        out.writeUTF(check.digest());
        out.writeBoolean(check.isCopy());
        out.writeUTF(check.verdict().name());
        out.writeBoolean(isCorrupt);
        out.writeBoolean(lastRepair != null);
        if (lastRepair != null) {
            out.writeUTF(lastRepair.corruption().kind().name());
            out.writeUTF(lastRepair.corruption().detail());
            out.writeLong(lastRepair.corruption().found().toEpochMilli());
            out.writeLong(lastRepair.repaired().toEpochMilli());
            out.writeUTF(lastRepair.action());
            out.writeUTF(lastRepair.aside());
        }
    }

    static Integrity read(DataInputStream in) throws IOException {
        Check check = new Check(
                in.readLong(),
                in.readBoolean(),
                in.readBoolean(),
                new LoadingProgress(in.readLong(), in.readLong()),
                in.readUTF(),
                in.readBoolean(),
                PeerCodec.pick(Verdict.class, in.readUTF()));
        return new Integrity(check, in.readBoolean(), in.readBoolean() ? readRepair(in) : null);
    }

    private static Repair readRepair(DataInputStream in) throws IOException {
        Corruption corruption = new Corruption(
                PeerCodec.pick(Corruption.Kind.class, in.readUTF()), in.readUTF(), Instant.ofEpochMilli(in.readLong()));
        return new Repair(corruption, Instant.ofEpochMilli(in.readLong()), in.readUTF(), in.readUTF());
    }
}
