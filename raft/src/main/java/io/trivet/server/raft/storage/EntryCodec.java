package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import io.trivet.server.log.LogRecord;
import io.trivet.server.log.RecordSource;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.peer.PeerIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Converts between the records of the log, which have JRaft's format, and entries. Stateless. */
public final class EntryCodec {
    private static final LogEntryEncoder ENCODER =
            LogEntryV2CodecFactory.getInstance().encoder();
    private static final LogEntryDecoder DECODER =
            LogEntryV2CodecFactory.getInstance().decoder();

    private EntryCodec() {}

    /** The entry in a record's data; null when that is missing or corrupt. */
    public static @Nullable RaftEntry decode(byte @Nullable [] data) {
        LogEntry entry = parse(data);
        return entry == null || entry.isCorrupted() ? null : view(entry);
    }

    /** Reads an entry that the log must have. */
    public static RaftEntry read(RecordSource log, long index) throws IOException {
        RaftEntry entry = decode(log.read(index));
        if (entry == null) {
            throw new IOException("the raft log is damaged at index " + index);
        }
        return entry;
    }

    /** An entry, and its record for another log. */
    public record Copy(EntryId id, LogRecord record) {}

    /** Decodes a record for copying; null if the data is corrupt. */
    public static @Nullable Copy copy(byte[] data) {
        LogEntry entry = parse(data);
        return entry == null || entry.isCorrupted() ? null : new Copy(id(entry.getId()), record(entry));
    }

    public static LogRecord proposal(EntryId id, byte[] proposal) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setData(ByteBuffer.wrap(proposal));
        return record(id, entry);
    }

    public static LogRecord configuration(EntryId id, Voters voters) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setPeers(voters.current().stream().map(PeerIds::of).toList());
        if (!voters.old().isEmpty()) {
            entry.setOldPeers(voters.old().stream().map(PeerIds::of).toList());
        }
        return record(id, entry);
    }

    private static LogRecord record(EntryId id, LogEntry entry) {
        entry.setId(new LogId(id.index(), id.term()));
        entry.setChecksum(entry.checksum());
        return record(entry);
    }

    static LogRecord record(LogEntry entry) {
        return new LogRecord(entry.getId().getIndex(), entry.getType().getNumber(), ENCODER.encode(entry));
    }

    /** Parses a record without verifying its checksum; null if the data is missing, or is not an entry. */
    static @Nullable LogEntry parse(byte @Nullable [] data) {
        return DECODER.decode(data);
    }

    /** Converts one of JRaft's entries; null for null. */
    public static @Nullable RaftEntry view(@Nullable LogEntry entry) {
        return entry == null
                ? null
                : new RaftEntry(
                        id(entry.getId()),
                        entry.getType() == EntryType.ENTRY_TYPE_DATA ? entry.getData() : null,
                        entry.hasChecksum() ? entry.getChecksum() : null);
    }

    public static EntryId id(LogId id) {
        return new EntryId(id.getIndex(), id.getTerm());
    }
}
