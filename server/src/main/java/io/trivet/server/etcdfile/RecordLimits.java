package io.trivet.server.etcdfile;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.server.auth.KeyText;
import io.trivet.server.config.NodeConfig;
import io.trivet.statemachine.command.CopiedRecord;
import org.jspecify.annotations.Nullable;

/** The limits within which a cluster accepts etcd's records. */
public record RecordLimits(int maxKeyBytes, int maxValueBytes) {
    /** The limits that no configuration exceeds. */
    public static final RecordLimits HIGHEST = new RecordLimits(NodeConfig.Limits.HIGHEST_KEY_BYTES, 16 << 20);

    public static RecordLimits of(NodeConfig.Limits limits) {
        return new RecordLimits(limits.maxKeyBytes(), limits.maxValueBytes());
    }

    /** Why a record cannot be imported, as a sentence with its key; null if it can. */
    public @Nullable String refusal(KeyValue record) {
        return refusal(record, record.getValue().size());
    }

    /** @param value the length of its value, which the record may lack */
    @Nullable String refusal(KeyValue record, int value) {
        int key = record.getKey().size();
        if (record.getVersion() == 0) {
            return null;
        } else if (key > maxKeyBytes) {
            return name(record) + " has " + key + " bytes, and "
                    + (maxKeyBytes < HIGHEST.maxKeyBytes ? "limits.max_key" : "Trivet") + " allows " + maxKeyBytes;
        } else if (value > maxValueBytes) {
            return "the value of " + name(record) + " has " + value + " bytes, and limits.max_value allows "
                    + maxValueBytes;
        } else if (record.getLease() < 0) {
            return name(record) + " has a lease with a negative id, which Trivet does not have";
        } else if (!CopiedRecord.isConsistent(
                record.getCreateRevision(), record.getModRevision(), record.getVersion())) {
            return "the version of " + name(record) + " contradicts its revisions";
        }
        return null;
    }

    /** Names a record in a message. */
    public static String name(KeyValue record) {
        return "the key " + quoted(record.getKey());
    }

    /** Quotes the beginning of a key or a name, without control characters, which would act on a terminal. */
    static String quoted(ByteString text) {
        ByteString beginning = text.substring(0, Math.min(text.size(), HIGHEST.maxKeyBytes));
        return printable(KeyText.quoted(beginning.toByteArray()));
    }

    static String printable(String text) {
        return text.replaceAll("\\p{C}", "?");
    }

    /**
     * Converts a record, or with version 0 its deletion, to its form in the log.
     *
     * @throws IllegalArgumentException when it cannot be imported
     */
    public CopiedRecord copied(KeyValue record) {
        String refusal = refusal(record);
        if (refusal != null) {
            throw new IllegalArgumentException(refusal);
        }
        byte[] key = record.getKey().toByteArray();
        return record.getVersion() == 0
                ? CopiedRecord.deletion(key, record.getModRevision())
                : new CopiedRecord(
                        key,
                        record.getCreateRevision(),
                        record.getModRevision(),
                        record.getVersion(),
                        record.getLease(),
                        record.getValue().toByteArray());
    }
}
