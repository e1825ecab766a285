package io.trivet.server.http.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.KeyValue;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.RecordFields;

/** Converts keys, ranges and records to and from etcd's messages. Stateless. */
final class KeyValues {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private KeyValues() {}

    /** Converts a record without copying its arrays, which must not change afterwards. */
    static KeyValue of(byte[] key, RecordFields record) {
        return KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setCreateRevision(record.createRevision())
                .setModRevision(record.modRevision())
                .setVersion(record.version())
                .setValue(UnsafeByteOperations.unsafeWrap(record.bytes(), record.valueStart(), record.valueLength()))
                .setLease(record.lease())
                .build();
    }

    /** Checks that a client's key is neither empty nor too long, and returns it. */
    static byte[] key(Request request, ByteString key) {
        if (key.isEmpty()) {
            throw EtcdErrors.EMPTY_KEY.exception();
        } else if (key.size() > request.limits().maxKeyBytes()) {
            throw EtcdErrors.TOO_LARGE.exception();
        }
        return key.toByteArray();
    }

    /**
     * Checks and converts a client's range. Its bounds may be longer than the maximum key: such a key is simply absent.
     */
    static KeyRange checkedRange(ByteString key, ByteString end) {
        if (key.isEmpty()) {
            throw EtcdErrors.EMPTY_KEY.exception();
        }
        return range(key, end);
    }

    /** Checks the size of a client's value, and returns it. */
    static byte[] value(Request request, ByteString value) {
        if (value.size() > request.limits().maxValueBytes()) {
            throw EtcdErrors.TOO_LARGE.exception();
        }
        return value.toByteArray();
    }

    /** Converts the range of a watch, in which an empty key means the smallest possible key. */
    static KeyRange watched(ByteString key, ByteString end) {
        return range(key.isEmpty() ? ALL : key, end);
    }

    /** Converts a range. An empty end means a single key; a zero byte as the end means all keys from the start on. */
    static KeyRange range(ByteString key, ByteString end) {
        byte[] start = key.toByteArray();
        if (end.isEmpty()) {
            return KeyRange.ofKey(start);
        }
        return new KeyRange(start, end.equals(ALL) ? null : end.toByteArray());
    }
}
