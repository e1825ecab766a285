package io.trivet.server.etcdfile;

import static io.trivet.testing.Utf8.bytes;

import com.google.protobuf.ByteString;
import io.trivet.etcd.AlarmMember;
import io.trivet.etcd.AlarmType;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.StoredLease;
import io.trivet.etcd.StoredRole;
import io.trivet.etcd.StoredUser;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Builds the file of an etcd member, with a history. Each write has a revision of its own. */
public final class EtcdFiles {
    private final Map<String, Map<byte[], byte[]>> buckets = new TreeMap<>();
    private final Map<String, KeyValue> current = new HashMap<>();
    private long revision = 1;

    public EtcdFiles() {
        row(EtcdFile.META, bytes("consistent_index"), new byte[Long.BYTES]);
        put("first", 1, 0);
    }

    EtcdFiles row(String bucket, byte[] key, byte[] value) {
        buckets.computeIfAbsent(bucket, name -> new TreeMap<>(Arrays::compareUnsigned))
                .put(key, value);
        return this;
    }

    /** @param lease 0 for none */
    public EtcdFiles put(String key, int valueBytes, long lease) {
        revision++;
        KeyValue before = current.get(key);
        KeyValue record = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setCreateRevision(before == null ? revision : before.getCreateRevision())
                .setModRevision(revision)
                .setVersion(before == null ? 1 : before.getVersion() + 1)
                .setLease(lease)
                .build();
        current.put(key, record);
        return row(
                EtcdFile.RECORDS,
                EtcdFile.revisionKey(revision, 0),
                record.toBuilder()
                        .setValue(ByteString.copyFrom(new byte[valueBytes]))
                        .build()
                        .toByteArray());
    }

    EtcdFiles delete(String key) {
        current.remove(key);
        byte[] place = EtcdFile.revisionKey(++revision, 0);
        byte[] marked = Arrays.copyOf(place, place.length + 1);
        marked[place.length] = 't';
        KeyValue deletion =
                KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        return row(EtcdFile.RECORDS, marked, deletion.toByteArray());
    }

    public EtcdFiles lease(long id) {
        return row(
                EtcdFile.LEASES,
                ByteBuffer.allocate(Long.BYTES).putLong(id).array(),
                StoredLease.newBuilder().setId(id).setTtl(60).build().toByteArray());
    }

    public EtcdFiles user(StoredUser.Builder user) {
        return row(EtcdFile.USERS, user.getName().toByteArray(), user.build().toByteArray());
    }

    public EtcdFiles role(StoredRole.Builder role) {
        return row(EtcdFile.ROLES, role.getName().toByteArray(), role.build().toByteArray());
    }

    public EtcdFiles enableAuth() {
        return row(EtcdFile.AUTH, bytes(EtcdFile.ENABLED), new byte[] {1});
    }

    public EtcdFiles alarm(long member, AlarmType type) {
        AlarmMember alarm =
                AlarmMember.newBuilder().setMemberID(member).setAlarm(type).build();
        return row("alarm", alarm.toByteArray(), new byte[0]);
    }

    public Path writeTo(Path file) throws IOException {
        BoltWriter.Content content = bolt -> {
            for (Map.Entry<String, Map<byte[], byte[]>> bucket : buckets.entrySet()) {
                bolt.bucket(bucket.getKey(), tree -> {
                    for (Map.Entry<byte[], byte[]> row : bucket.getValue().entrySet()) {
                        tree.put(row.getKey(), row.getValue());
                    }
                });
            }
        };
        try (OutputStream out = Files.newOutputStream(file)) {
            BoltWriter.write(content, BoltWriter.measure(content), out);
        }
        return file;
    }
}
