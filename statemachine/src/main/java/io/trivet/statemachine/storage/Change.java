package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database.Batch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one revision did to one key: the value of a row of {@code changes}. It keeps the record that it superseded, so
 * the versions of a key are a chain: a record's modRevision points to the change that wrote it, and that change holds
 * the previous record.
 *
 * @param kind what was done to the key
 * @param key the key
 * @param previous the row of the record that it superseded, null when the key had none
 * @param stamp null except in the first change of a revision, from {@link Level#STAMPS} on
 */
@SuppressWarnings("EnumOrdinal") // kinds are stored by ordinal
public record Change(
        Kind kind,
        byte[] key,
        byte @Nullable [] previous,
        @Nullable Stamp stamp) {
    static final int VERSION = 3;

    /** The format version of changes without a stamp. */
    private static final int UNSTAMPED = 2;

    /**
     * A change is noted in {@code history} once in this many versions of a key. That bounds the walk along the chain.
     */
    static final int VERSIONS_PER_NOTE = 64;

    /** A change that supersedes a row of this size or more is noted too, so that a walk reads at most one such row. */
    static final int LONG_ROW_BYTES = 4 << 10;

    private static final byte[] NONE = {};
    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final int FIXED_BYTES = 2 + 3 * Integer.BYTES + Long.BYTES;

    /** Creates a change without a stamp. */
    public Change(Kind kind, byte[] key, byte @Nullable [] previous) {
        this(kind, key, previous, null);
    }

    /** The net effect of a revision on a key. Stored as the ordinal plus 1. */
    public enum Kind {
        /** The key has a record: its first version, or the successor of the previous one. */
        PUT,
        /** The key has no record now. If it had none before either, the revision created and deleted it. */
        DELETE,
        /** The key was deleted, and has a new record. */
        RECREATE,
        /** The key's record expired. */
        EXPIRE;

        /** Whether the key has a record afterwards. */
        public boolean leavesRecord() {
            return this == PUT || this == RECREATE;
        }
    }

    /** The change in the store's number of records: 1, 0 or -1. */
    public int keyDelta() {
        return (kind.leavesRecord() ? 1 : 0) - (previous == null ? 0 : 1);
    }

    /**
     * Whether the change has a <i>note</i>: index rows in {@code history}, through which a read of the past finds it by
     * key.
     */
    public boolean isNoted() {
        return kind != Kind.PUT
                || (previous != null
                        && (previous.length >= LONG_ROW_BYTES
                                || (Version.of(previous).number() + 1) % VERSIONS_PER_NOTE == 0));
    }

    /** Adds the change and its notes to a batch. */
    public void write(Batch batch, long revision, int ordinal) {
        batch.put(Family.CHANGES, Keys.change(revision, ordinal), encode());
        if (isNoted()) {
            batch.put(Family.HISTORY, Keys.history(key, revision), noted(ordinal));
            batch.put(Family.HISTORY, Keys.note(revision, ordinal), key);
        }
        if (previous != null && RecordCodec.isValueApart(previous)) {
            batch.put(Family.HISTORY, Keys.supersededValue(revision, ordinal), SupersededValues.note(previous));
        }
    }

    /** The value of the row at {@link Keys#history}: the ordinal, or empty for 0. */
    public static byte[] noted(int ordinal) {
        return ordinal == 0
                ? NONE
                : ByteBuffer.allocate(Integer.BYTES).putInt(ordinal).array();
    }

    public static int ordinal(byte[] noted) {
        return noted.length == 0 ? 0 : ByteBuffer.wrap(noted).getInt();
    }

    public byte[] encode() {
        byte[] row = previous == null ? NONE : previous;
        int authorLength = stamp == null ? 0 : stamp.author().length();
        ByteWriter out = new ByteWriter(FIXED_BYTES + key.length + row.length + authorLength)
                .unsignedByte(stamp == null ? UNSTAMPED : VERSION)
                .unsignedByte(kind.ordinal() + 1)
                .bytes(key)
                .bytes(row);
        return (stamp == null ? out : out.number(stamp.millis()).text(stamp.author())).toBytes();
    }

    /** @throws StoreException when the bytes are of another format or malformed */
    public static Change decode(byte[] row) {
        ByteReader in = new ByteReader(row, "change");
        int version = in.version(VERSION);
        in.check(version >= UNSTAMPED, "format version ", version);
        Kind kind = kind(in);
        byte[] key = in.key();
        byte[] previous = in.bytes();
        boolean replaces = kind == Kind.RECREATE || kind == Kind.EXPIRE;
        in.check(!replaces || previous.length > 0, "the end of a record that was not there");
        Stamp stamp = version == UNSTAMPED ? null : new Stamp(in.counter(), in.text());
        in.end();
        return new Change(kind, key, previous.length == 0 ? null : previous, stamp);
    }

    private static Kind kind(ByteReader in) {
        int kind = in.unsignedByte();
        in.check(kind >= 1 && kind <= KINDS.size(), "a change of kind ", kind);
        return KINDS.get(kind - 1);
    }
}
