package io.trivet.server.http.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.KeyValue;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordFields;

/** Keys, ranges and records as etcd's messages have them. Stateless. */
final class KeyValues {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private KeyValues() {}

    /** A record whose array is not changed any more. */
    static KeyValue of(byte[] key, KeyRecord record) {
        return of(key, RecordFields.of(record));
    }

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

    /** A key that the client has given, which must be one. */
    static byte[] key(Request request, ByteString key) {
        if (key.isEmpty()) {
            throw EtcdErrors.EMPTY_KEY.exception();
        } else if (key.size() > request.limits().maxKeyBytes()) {
            throw EtcdErrors.TOO_LARGE.exception();
        }
        return key.toByteArray();
    }

    /** A range that the client has given. Its bounds may be longer than a key can be: such a key is simply absent. */
    static KeyRange checkedRange(ByteString key, ByteString end) {
        if (key.isEmpty()) {
            throw EtcdErrors.EMPTY_KEY.exception();
        }
        return range(key, end);
    }

    /** A value that the client has given. */
    static byte[] value(Request request, ByteString value) {
        if (value.size() > request.limits().maxValueBytes()) {
            throw EtcdErrors.TOO_LARGE.exception();
        }
        return value.toByteArray();
    }

    /** The same for a watch, where no key stands for the first of all. */
    static KeyRange watched(ByteString key, ByteString end) {
        return range(key.isEmpty() ? ALL : key, end);
    }

    /** One key where there is no end; a zero byte as the end stands for all that follow. */
    static KeyRange range(ByteString key, ByteString end) {
        byte[] start = key.toByteArray();
        if (end.isEmpty()) {
            return KeyRange.ofKey(start);
        }
        return new KeyRange(start, end.equals(ALL) ? null : end.toByteArray());
    }
}
