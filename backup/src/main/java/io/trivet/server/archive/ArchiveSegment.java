package io.trivet.server.archive;

import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.NewerFormatException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Consecutive log entries, without Raft's internal ones. The format is a gzip stream of the following, with big-endian
 * numbers:
 *
 * <ol>
 *   <li>{@code trivet-log}, and the version in one byte;
 *   <li>the {@link Stamp} of the previous entry, as three numbers of 8 bytes;
 *   <li>for each entry its index (8), term (8), length (4) and encoded {@code Proposal};
 *   <li>the index 0;
 *   <li>the length (2) and text of the object's name without {@code .age}, so that no object can pass for another;
 *   <li>the SHA-256 of all that.
 * </ol>
 *
 * @param previous the entry before the first
 * @param entries at least one
 */
public record ArchiveSegment(Stamp previous, List<Entry> entries) {
    /**
     * An archiver finishes a segment after the log page that brings the total {@link #size} of its entries to this
     * limit.
     */
    public static final int FULL_BYTES = 16 << 20;

    static final String MAGIC = "trivet-log";
    static final int VERSION = 1;
    static final long NO_MORE = 0;

    /** Leaves room for the longest page at the end of a full segment. */
    private static final int MAX_BYTES = 4 * FULL_BYTES;

    private static final int ENTRY_HEAD_BYTES = 8 + 8 + 4;
    private static final int BUFFER_BYTES = 64 << 10;

    /** An entry's size in bytes, before compression. */
    public static int size(Entry entry) {
        return ENTRY_HEAD_BYTES + entry.data().remaining();
    }

    /**
     * Reads and verifies a whole segment, and closes the stream.
     *
     * @param decrypted the content of the object
     * @throws IOException when the stream fails
     * @throws CorruptException when it is not the segment of this name
     * @throws NewerFormatException when a later release has written it
     */
    public static ArchiveSegment read(ObjectName name, InputStream decrypted) throws IOException {
        MessageDigest digest = Sha256.digest();
        try (decrypted;
                InputStream plain =
                        new BufferedInputStream(new GZIPInputStream(decrypted, BUFFER_BYTES), BUFFER_BYTES)) {
            DataInputStream in = new DataInputStream(new DigestInputStream(plain, digest));
            byte[] magic = MAGIC.getBytes(StandardCharsets.US_ASCII);
            require(Arrays.equals(in.readNBytes(magic.length), magic), "it is no segment");
            int version = in.readUnsignedByte();
            if (version > VERSION) {
                throw new NewerFormatException("the segment has", version, VERSION);
            }
            Stamp previous = new Stamp(in.readLong(), in.readLong(), in.readLong());
            List<Entry> entries = entries(in, previous.index());
            String written = in.readUTF();
            byte[] expected = digest.digest();
            require(Arrays.equals(plain.readNBytes(expected.length + 1), expected), "its SHA-256 is wrong");
            require(decrypted.read() < 0, "more follows its end");
            require(written.equals(name.plain()), "it was stored under another name");
            require(
                    previous.index() == name.after()
                            && !entries.isEmpty()
                            && Stamp.of(entries.get(entries.size() - 1))
                                    .equals(name.end().stamp()),
                    "its name does not describe its entries");
            return new ArchiveSegment(previous, entries);
        } catch (EOFException e) {
            throw new CorruptException("it ends early", e);
        } catch (ZipException | UTFDataFormatException e) {
            throw new CorruptException("it cannot be decoded: " + e.getMessage(), e);
        }
    }

    private static List<Entry> entries(DataInputStream in, long after) throws IOException {
        List<Entry> entries = new ArrayList<>();
        long last = after;
        long bytes = 0;
        for (long index = in.readLong(); index != NO_MORE; index = in.readLong()) {
            long term = in.readLong();
            int length = in.readInt();
            bytes += ENTRY_HEAD_BYTES + (long) length;
            require(index > last && length > 0 && bytes <= MAX_BYTES, "it has an impossible entry");
            byte[] data = new byte[length];
            in.readFully(data);
            entries.add(new Entry(index, term, ByteBuffer.wrap(data)));
            last = index;
        }
        return entries;
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new CorruptException(problem, null);
        }
    }
}
