package io.trivet.server.etcdfile;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.StoredAccounts;
import io.trivet.etcd.StoredLease;
import io.trivet.etcd.StoredRole;
import io.trivet.etcd.StoredUser;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.checkpoint.RecordsByRevision;
import io.trivet.statemachine.checkpoint.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/** A store as a snapshot that etcd restores: an {@link EtcdFile} that is compacted to its revision. Not thread-safe. */
public final class EtcdSnapshot {
    private final RecordsByRevision store;
    private final StoredAccounts accounts;
    private final long accountsRevision;
    private final BoltWriter.Layout layout;

    /** Reads all records, but not their long values. */
    public EtcdSnapshot(RecordsByRevision store) throws IOException {
        this.store = store;
        Accounts all = store.accounts();
        if (all.isOn() && !EtcdAccounts.closeEtcd(all)) {
            throw new IOException("etcd would restore the snapshot with authentication off");
        }
        this.accounts = EtcdAccounts.stored(all);
        this.accountsRevision = all.revision();
        this.layout = BoltWriter.measure(this::buckets);
    }

    public long bytes() {
        return layout.bytes() + EtcdFile.DIGEST_BYTES;
    }

    public void writeTo(OutputStream out) throws IOException {
        MessageDigest digest = Sha256.digest();
        BoltWriter.write(this::buckets, layout, new DigestOutputStream(out, digest));
        out.write(digest.digest());
    }

    /** Writes the buckets. Those for members stay empty, as etcd's restore fills them. */
    private void buckets(BoltWriter file) throws IOException {
        file.bucket(EtcdFile.ALARMS, none -> {});
        file.bucket(EtcdFile.AUTH, bucket -> {
            bucket.put(name(EtcdFile.ENABLED), new byte[] {(byte) (accounts.getEnabled() ? 1 : 0)});
            bucket.put(name("authRevision"), Longs.toByteArray(accountsRevision));
        });
        file.bucket(EtcdFile.ROLES, bucket -> {
            for (StoredRole role : accounts.getRolesList()) {
                bucket.put(role.getName().toByteArray(), role.toByteArray());
            }
        });
        file.bucket(EtcdFile.USERS, bucket -> {
            for (StoredUser user : accounts.getUsersList()) {
                bucket.put(user.getName().toByteArray(), user.toByteArray());
            }
        });
        file.bucket("cluster", none -> {});
        file.bucket(EtcdFile.RECORDS, this::records);
        file.bucket(
                EtcdFile.LEASES,
                bucket -> store.leases((id, ttlMillis) -> {
                    long seconds = Math.max(1, LongMath.divide(ttlMillis, 1000, RoundingMode.CEILING));
                    bucket.put(
                            Longs.toByteArray(id),
                            StoredLease.newBuilder()
                                    .setId(id)
                                    .setTtl(seconds)
                                    .build()
                                    .toByteArray());
                }));
        file.bucket("members", none -> {});
        file.bucket("members_removed", none -> {});
        file.bucket(EtcdFile.META, bucket -> {
            byte[] revision = EtcdFile.revisionKey(Math.max(1, store.state().revision()), 0);
            bucket.put(name("confState"), name("{\"auto_leave\":false}")); // etcd 3.6.0 to 3.6.4 detect versions by it
            bucket.put(name("consistent_index"), Longs.toByteArray(store.state().appliedIndex()));
            bucket.put(name(EtcdFile.COMPACTION_FINISHED), revision);
            bucket.put(name(EtcdFile.COMPACTION_SCHEDULED), revision);
        });
    }

    private void records(BoltWriter.Tree bucket) throws IOException {
        long[] revisionAndPlace = {0, 0};
        store.records((key, record, valueBytes, value) -> {
            revisionAndPlace[1] = record.modRevision() == revisionAndPlace[0] ? revisionAndPlace[1] + 1 : 0;
            revisionAndPlace[0] = record.modRevision();
            KeyValue head = KeyValue.newBuilder()
                    .setKey(ByteString.copyFrom(key))
                    .setCreateRevision(record.createRevision())
                    .setModRevision(record.modRevision())
                    .setVersion(record.version())
                    .setLease(record.lease())
                    .build();
            int field = valueBytes == 0 ? 0 : 1 + CodedOutputStream.computeUInt32SizeNoTag(valueBytes) + valueBytes;
            bucket.put(
                    EtcdFile.revisionKey(record.modRevision(), revisionAndPlace[1]),
                    head.getSerializedSize() + field,
                    () -> head.toBuilder()
                            .setValue(UnsafeByteOperations.unsafeWrap(value.get()))
                            .build()
                            .toByteArray());
        });
        // etcd's tools take the file's revision from its last row; they write such a row too.
        if (revisionAndPlace[0] < store.state().revision()) {
            bucket.put(EtcdFile.revisionKey(store.state().revision(), 0), new byte[0]);
        }
    }

    private static byte[] name(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }
}
