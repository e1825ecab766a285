package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a record's row: a format version, the kind, the flags and the fields. A flag marks an optional
 * field as present; a build refuses flags that it does not know. The value comes last, after its length. A row whose
 * value is stored apart (see {@link LongValues}) ends with that length; a <i>whole</i> row includes its value.
 * Stateless.
 */
public final class RecordCodec {
    static final int VERSION = 1;
    static final String WHAT = "record";

    /** The {@link Version} lies within this many bytes at the start of a row. */
    static final int VERSION_BYTES = 3 + 3 * Long.BYTES + Integer.BYTES;

    private static final int RECORD = 1;
    private static final int HAS_ORDINAL = 1;
    private static final int HAS_TIME = 2;
    private static final int HAS_EXPIRY = 4;
    private static final int HAS_LEASE = 8;
    private static final int HAS_HOLDER = 16;
    private static final int VALUE_APART = 32;
    private static final int RELEASED = 64;
    private static final int FLAGS =
            HAS_ORDINAL | HAS_TIME | HAS_EXPIRY | HAS_LEASE | HAS_HOLDER | VALUE_APART | RELEASED;
    private static final byte[] NONE = {};
    private static final int FLAGS_AT = 2;
    private static final int ORDINAL_AT = VERSION_BYTES - Integer.BYTES;
    private static final int FIXED_BYTES = 3 + 7 * Long.BYTES + 3 * Integer.BYTES;

    private RecordCodec() {}

    public static byte[] encode(KeyRecord record) {
        return head(record).raw(record.value()).toBytes();
    }

    /** Encodes the row of a record whose value is stored apart. */
    public static byte[] encodeWithValueApart(KeyRecord record) {
        byte[] row = head(record).toBytes();
        row[FLAGS_AT] |= (byte) VALUE_APART;
        return row;
    }

    private static ByteWriter head(KeyRecord record) {
        ByteWriter out = new ByteWriter(FIXED_BYTES + record.contentType().length());
        writeHead(record, out);
        return out;
    }

    /** Returns a copy of a row with another ordinal, which must be above 0. */
    public static byte[] withOrdinal(byte[] row, int ordinal) {
        int rest = (row[FLAGS_AT] & HAS_ORDINAL) == 0 ? ORDINAL_AT : VERSION_BYTES;
        return ByteBuffer.allocate(VERSION_BYTES + row.length - rest)
                .put(row, 0, ORDINAL_AT)
                .put(FLAGS_AT, (byte) (row[FLAGS_AT] | HAS_ORDINAL))
                .putInt(ordinal)
                .put(row, rest, row.length - rest)
                .array();
    }

    /** Writes what {@link #encode} returns. */
    public static void write(KeyRecord record, ByteWriter out) {
        writeHead(record, out);
        out.raw(record.value());
    }

    /** Writes everything except the bytes of the value. */
    private static void writeHead(KeyRecord record, ByteWriter out) {
        ExpiryTime expiry = record.expiry();
        Holder holder = record.holder();
        int flags = (record.ordinal() > 0 ? HAS_ORDINAL : 0)
                | (record.modifiedMillis() > 0 ? HAS_TIME : 0)
                | (expiry != null ? HAS_EXPIRY : 0)
                | (record.lease() > 0 ? HAS_LEASE : 0)
                | (holder != null ? HAS_HOLDER : 0)
                | (holder != null && holder.hasReleased() ? RELEASED : 0);
        out.unsignedByte(VERSION)
                .unsignedByte(RECORD)
                .unsignedByte(flags)
                .number(record.modRevision())
                .number(record.createRevision())
                .number(record.version());
        if (record.ordinal() > 0) {
            out.count(record.ordinal());
        }
        if (record.modifiedMillis() > 0) {
            out.number(record.modifiedMillis());
        }
        if (expiry != null) {
            expiry.write(out);
        }
        if (record.lease() > 0) {
            out.number(record.lease());
        }
        if (holder != null) {
            out.bytes(holder.ticket()).text(holder.ttl());
        }
        out.text(record.contentType()).count(record.value().length);
    }

    /**
     * Decodes a whole row.
     *
     * @throws StoreException when the bytes are of a newer format or malformed
     */
    public static KeyRecord decode(byte[] row) {
        return decode(ByteBuffer.wrap(row));
    }

    /** Decodes the remaining bytes of a buffer like {@link #decode(byte[])}. */
    public static KeyRecord decode(ByteBuffer row) {
        return decode(row, null);
    }

    /** Decodes any row, as a record with an empty value. */
    public static KeyRecord decodeWithoutValue(byte[] row) {
        return decode(ByteBuffer.wrap(row), NONE);
    }

    /** @param value replaces the row's value; null to use the value of a whole row */
    static KeyRecord decode(ByteBuffer row, byte @Nullable [] value) {
        ByteReader in = new ByteReader(row, WHAT);
        int flags = flags(in);
        in.check(value != null || (flags & VALUE_APART) == 0, "a row without its value");
        Version version = version(in, flags);
        long modifiedMillis = (flags & HAS_TIME) == 0 ? 0 : in.counter();
        KeyRecord record = new KeyRecord(
                version.modRevision(),
                version.createRevision(),
                version.number(),
                version.ordinal(),
                modifiedMillis,
                (flags & HAS_EXPIRY) == 0 ? null : ExpiryTime.read(in),
                (flags & HAS_LEASE) == 0 ? 0 : in.counter(),
                (flags & HAS_HOLDER) == 0 ? null : new Holder(in.key(), in.text(), (flags & RELEASED) != 0),
                in.text(),
                value == null ? in.bytes() : value);
        if (value != null) {
            skipValue(in, flags);
        }
        in.end();
        return record;
    }

    /**
     * Decodes only the fields that a range read needs, without copying the value. A value that is stored apart is
     * empty.
     */
    public static RecordFields fields(byte[] row) {
        ByteReader in = new ByteReader(row, WHAT);
        int flags = flags(in);
        Version version = version(in, flags);
        if ((flags & HAS_TIME) != 0) {
            in.counter();
        }
        if ((flags & HAS_EXPIRY) != 0) {
            ExpiryTime.read(in);
        }
        long lease = (flags & HAS_LEASE) == 0 ? 0 : in.counter();
        if ((flags & HAS_HOLDER) != 0) {
            in.skipBytes();
            in.skipBytes();
        }
        int contentTypeLength = in.skipBytes();
        int valueStart = row.length - skipValue(in, flags);
        in.end();
        return new RecordFields(
                version.modRevision(),
                version.createRevision(),
                version.number(),
                lease,
                contentTypeLength,
                row,
                valueStart);
    }

    /** Returns how many bytes of the value are in the row. */
    private static int skipValue(ByteReader in, int flags) {
        if ((flags & VALUE_APART) == 0) {
            return in.skipBytes();
        }
        in.positive();
        return 0;
    }

    /** Whether a row's value is stored apart from it. */
    public static boolean isValueApart(byte[] row) {
        return (row[FLAGS_AT] & VALUE_APART) != 0;
    }

    /** The length of a row's value if that is stored apart; otherwise 0, also for no row. */
    public static int bytesApart(byte @Nullable [] row) {
        return row != null && isValueApart(row) ? ByteBuffer.wrap(row).getInt(row.length - Integer.BYTES) : 0;
    }

    /** The length of a row with its value, wherever that is stored; 0 for none. Limits count this. */
    public static int wholeBytes(byte @Nullable [] row) {
        return row == null ? 0 : row.length + bytesApart(row);
    }

    /** The length of a key and of its row's value, which quotas and reports of usage count; 0 for no row. */
    public static long size(byte[] key, byte @Nullable [] row) {
        return row == null ? 0 : (long) key.length + fields(row).valueLength() + bytesApart(row);
    }

    /** Cuts the value off a whole row, and flags it as stored apart. */
    static byte[] withValueApart(byte[] whole, int valueStart) {
        byte[] row = Arrays.copyOf(whole, valueStart);
        row[FLAGS_AT] |= (byte) VALUE_APART;
        return row;
    }

    /** The reverse of {@link #withValueApart}. */
    public static byte[] whole(byte[] row, byte[] value) {
        byte[] whole = Arrays.copyOf(row, row.length + value.length);
        System.arraycopy(value, 0, whole, row.length, value.length);
        whole[FLAGS_AT] &= (byte) ~VALUE_APART;
        return whole;
    }

    /** Whether a row's record has a TTL or a lease; false for null. */
    public static boolean expires(byte @Nullable [] row) {
        return row != null && (row[FLAGS_AT] & (HAS_EXPIRY | HAS_LEASE)) != 0;
    }

    /** Whether a row's record is a lock; false for null. */
    public static boolean isLock(byte @Nullable [] row) {
        return row != null && (row[FLAGS_AT] & HAS_HOLDER) != 0;
    }

    /** Whether a row's record is a lock whose holder {@linkplain Holder#hasReleased has released} it. */
    public static boolean isReleased(byte[] row) {
        return (row[FLAGS_AT] & RELEASED) != 0;
    }

    /** Reads the version fields at the start of a row. */
    static Version version(ByteReader in) {
        return version(in, flags(in));
    }

    private static int flags(ByteReader in) {
        in.version(VERSION);
        int kind = in.unsignedByte();
        in.check(kind == RECORD, "a row of kind ", kind);
        int flags = in.unsignedByte();
        in.check((flags & ~FLAGS) == 0, "flags ", flags);
        return flags;
    }

    private static Version version(ByteReader in, int flags) {
        return new Version(in.counter(), in.counter(), in.counter(), (flags & HAS_ORDINAL) == 0 ? 0 : in.positive());
    }
}
