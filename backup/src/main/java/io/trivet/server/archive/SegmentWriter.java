package io.trivet.server.archive;

import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.Entry;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/** Writes an {@link ArchiveSegment} incrementally. Not thread-safe. */
public final class SegmentWriter {
    private static final int BUFFER_BYTES = 64 << 10;

    private final MessageDigest digest = Sha256.digest();
    private final DataOutputStream out;

    /** @param previous the entry before the first */
    public SegmentWriter(OutputStream target, Stamp previous) throws IOException {
        OutputStream digested = new DigestOutputStream(new QuickGzip(target), digest);
        out = new DataOutputStream(new BufferedOutputStream(digested, BUFFER_BYTES));
        out.write(ArchiveSegment.MAGIC.getBytes(StandardCharsets.US_ASCII));
        out.writeByte(ArchiveSegment.VERSION);
        out.writeLong(previous.index());
        out.writeLong(previous.term());
        out.writeLong(previous.wallMillis());
    }

    /** @param entry its data must be backed by an array */
    public void add(Entry entry) throws IOException {
        ByteBuffer data = entry.data();
        out.writeLong(entry.index());
        out.writeLong(entry.term());
        out.writeInt(data.remaining());
        out.write(data.array(), data.arrayOffset() + data.position(), data.remaining());
    }

    /** Completes the segment, and closes the target. */
    public void finish(ObjectName name) throws IOException {
        out.writeLong(ArchiveSegment.NO_MORE);
        out.writeUTF(name.plain());
        out.flush();
        out.write(digest.digest());
        out.close();
    }
}
