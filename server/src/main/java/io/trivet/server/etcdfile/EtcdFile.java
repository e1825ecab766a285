package io.trivet.server.etcdfile;

import com.google.protobuf.ByteString;
import io.trivet.etcd.AlarmMember;
import io.trivet.etcd.AlarmType;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.StoredAccounts;
import io.trivet.etcd.StoredLease;
import io.trivet.etcd.StoredRole;
import io.trivet.etcd.StoredUser;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.MigrationStep;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * A snapshot of etcd 3, or the file {@code member/snap/db} of a member: a {@link Bolt} file, and in a snapshot its
 * SHA-256. The buckets are those of {@code server/storage/schema} in etcd. Not thread-safe. Methods throw
 * {@link EtcdFileException} when the file is truncated or corrupt.
 */
public final class EtcdFile {
    /** The bucket with each version of each record since the last compaction, by revision. */
    static final String RECORDS = "key";

    static final String LEASES = "lease";
    static final String META = "meta";
    static final String ALARMS = "alarm";
    static final String AUTH = "auth";
    static final String USERS = "authUsers";
    static final String ROLES = "authRoles";

    static final String ENABLED = "authEnabled";
    static final String COMPACTION_FINISHED = "finishedCompactRev";
    static final String COMPACTION_SCHEDULED = "scheduledCompactRev";

    static final String TOO_MANY_ACCOUNTS = "it has more users, roles or permissions than a cluster may have";

    static final int DIGEST_BYTES = 32;

    /**
     * The length of a row's key: the revision, an underscore, and the index within the revision. A deletion has a
     * {@code t} after them.
     */
    private static final int REVISION_BYTES = 17;

    /** The size of a file without a digest is a multiple of this. */
    private static final int SECTOR_BYTES = 512;

    private static final int MAX_ACCOUNT_BYTES = 32 << 20;

    /** The memory overhead of a permission, or of a user's role. A store counts more. */
    private static final int FIELD_BYTES = 64;

    private static final int MAX_ALARMS = 100;

    private final FileChannel file;
    private final BoltReader bolt;

    /** Receives the rows of a file. */
    public interface Visitor<T> {
        void visit(T row) throws IOException;
    }

    /**
     * A record at some revision, or with version 0 its deletion.
     *
     * @param valueBytes the length of its value, which the record may lack if it is above {@link RecordLimits#HIGHEST}
     */
    record Version(KeyValue record, int valueBytes) {}

    /** @param file stays open */
    public EtcdFile(FileChannel file) throws IOException {
        this.file = file;
        this.bolt = new BoltReader(file, Set.of(RECORDS, LEASES, META, ALARMS, AUTH, USERS, ROLES));
        if (!hasDigest() && file.size() % SECTOR_BYTES != 0) {
            throw new EtcdFileException("is cut short, or has bytes after its end");
        } else if (!bolt.has(RECORDS) || !bolt.has(META)) {
            throw new EtcdFileException("is a file of bbolt, but has no data of etcd");
        }
    }

    /** Whether these first 8 KiB look like those of an etcd file; it may still be corrupt. */
    public static boolean looksLikeEtcdFile(byte[] head) {
        return BoltReader.looksLikeBolt(head);
    }

    static byte[] revisionKey(long revision, long place) {
        return ByteBuffer.allocate(REVISION_BYTES)
                .putLong(revision)
                .put((byte) '_')
                .putLong(place)
                .array();
    }

    /** Whether the file has a digest, as a snapshot does. Without one, corruption within a value cannot be detected. */
    public boolean hasDigest() throws IOException {
        return hasDigest(file);
    }

    public static boolean hasDigest(FileChannel file) throws IOException {
        return file.size() % SECTOR_BYTES == DIGEST_BYTES;
    }

    /**
     * Reads the whole file, and compares it with its digest if it has one.
     *
     * @param progress receives how many bytes are read so far
     * @return the SHA-256 of all but that digest, in hex
     */
    public String verify(LongConsumer progress) throws IOException {
        long end = file.size() - (hasDigest() ? DIGEST_BYTES : 0);
        MessageDigest sha = Sha256.digest();
        InputStream in = Channels.newInputStream(file.position(0));
        for (long at = 0; at < end; ) {
            byte[] part = in.readNBytes((int) Math.min(256 << 10, end - at));
            if (part.length == 0) {
                throw new EtcdFileException("was cut short while it was read");
            }
            sha.update(part);
            at += part.length;
            progress.accept(at);
        }
        byte[] digest = sha.digest();
        if (hasDigest() && !Arrays.equals(digest, in.readNBytes(DIGEST_BYTES))) {
            throw EtcdFileException.corrupt("its SHA-256 is not the one at its end");
        }
        return HexFormat.of().formatHex(digest);
    }

    /**
     * A summary of a file's content.
     *
     * @param keys empty if etcd was in the middle of a compaction, when counting them would require storing all keys
     */
    public record Summary(long revision, OptionalLong keys, long leases, int users, int roles, boolean authEnabled) {}

    /**
     * Reads all rows. A compaction leaves one version of each key, and each later version shows whether it creates or
     * deletes a key.
     */
    public Summary summary() throws IOException {
        long compacted = compaction(COMPACTION_FINISHED);
        long[] keysAndLeases = {0, 0};
        long revision = records(version -> {
            KeyValue record = version.record();
            if (record.getModRevision() <= compacted) {
                keysAndLeases[0] += record.getVersion() > 0 ? 1 : 0;
            } else {
                keysAndLeases[0] += record.getVersion() == 0 ? -1 : record.getVersion() == 1 ? 1 : 0;
            }
        });
        leases(lease -> keysAndLeases[1]++);
        StoredAccounts accounts = accounts();
        OptionalLong keys =
                compaction(COMPACTION_SCHEDULED) > compacted ? OptionalLong.empty() : OptionalLong.of(keysAndLeases[0]);
        return new Summary(
                revision,
                keys,
                keysAndLeases[1],
                accounts.getUsersCount(),
                accounts.getRolesCount(),
                accounts.getEnabled());
    }

    /** Reads a compaction revision from the meta bucket; 0 before the first compaction. */
    private long compaction(String name) throws IOException {
        long[] revision = {0};
        bolt.read(META, (key, value) -> {
            if (new String(key, StandardCharsets.ISO_8859_1).equals(name)) {
                revision[0] = revision(value.order(ByteOrder.BIG_ENDIAN));
            }
        });
        return revision[0];
    }

    /**
     * Reads all versions of all records, the oldest first.
     *
     * @return the revision of the file
     */
    long records(Visitor<Version> visitor) throws IOException {
        long[] newest = {Math.max(1, Math.max(compaction(COMPACTION_SCHEDULED), compaction(COMPACTION_FINISHED)))};
        bolt.read(RECORDS, (key, value) -> {
            long revision = revision(ByteBuffer.wrap(key));
            newest[0] = Math.max(newest[0], revision);
            if (value.hasRemaining()) { // a restore with --bump-revision leaves an empty row
                visitor.visit(checked(revision, key.length > REVISION_BYTES, EtcdRows.version(value)));
            }
        });
        return newest[0];
    }

    private static long revision(ByteBuffer key) throws EtcdFileException {
        boolean hasLength =
                key.limit() == REVISION_BYTES || (key.limit() == REVISION_BYTES + 1 && key.get(REVISION_BYTES) == 't');
        if (!hasLength || key.get(Long.BYTES) != '_' || key.getLong(0) < 0 || key.getLong(0) > Long.MAX_VALUE / 2) {
            throw EtcdFileException.corrupt("it has a revision that is none");
        }
        return key.getLong(0);
    }

    private static Version checked(long revision, boolean isDeletion, Version version) throws EtcdFileException {
        KeyValue record = version.record();
        if (record.getKey().isEmpty()
                || (!isDeletion && (record.getModRevision() != revision || record.getVersion() < 1))) {
            throw EtcdFileException.corrupt("the record of revision " + revision + " is wrong");
        }
        return isDeletion
                ? new Version(
                        KeyValue.newBuilder()
                                .setKey(record.getKey())
                                .setModRevision(revision)
                                .build(),
                        0)
                : version;
    }

    public void leases(Visitor<StoredLease> visitor) throws IOException {
        bolt.read(LEASES, (key, value) -> {
            StoredLease lease = EtcdRows.parse(StoredLease.parser(), value);
            if (key.length != Long.BYTES
                    || ByteBuffer.wrap(key).getLong() != lease.getId()
                    || lease.getTtl() < 0
                    || lease.getTtl() > MigrationStep.CopiedLease.MAX_TTL) {
                throw EtcdFileException.corrupt("a lease is wrong");
            }
            visitor.visit(lease);
        });
    }

    /** The IDs of the members for which etcd has raised the alarm CORRUPT. */
    List<Long> corruptMembers() throws IOException {
        List<Long> members = new ArrayList<>();
        bolt.read(ALARMS, (key, value) -> {
            AlarmMember alarm = EtcdRows.parse(AlarmMember.parser(), ByteBuffer.wrap(key));
            if (alarm.getAlarm() == AlarmType.CORRUPT && members.size() < MAX_ALARMS) {
                members.add(alarm.getMemberID());
            }
        });
        return members;
    }

    /** Roles are read first, as a user cannot be decoded if the name of its role is not UTF-8. */
    public StoredAccounts accounts() throws IOException {
        StoredAccounts.Builder accounts = StoredAccounts.newBuilder();
        long[] bytes = {0};
        bolt.read(ROLES, (name, value) -> {
            StoredRole role = EtcdRows.parse(StoredRole.parser(), counted(value, bytes));
            requireName("role", name, role.getName());
            if (role.getPermissionsList().stream()
                    .anyMatch(one -> one.getPermType() == io.trivet.etcd.Permission.Type.UNRECOGNIZED)) {
                throw EtcdFileException.corrupt("a role has a permission of an unknown type");
            }
            accounts.addRoles(role);
        });
        bolt.read(USERS, (name, value) -> {
            StoredUser user = EtcdRows.parse(StoredUser.parser(), counted(value, bytes));
            requireName("user", name, user.getName());
            accounts.addUsers(user);
        });
        bolt.read(AUTH, (key, value) -> {
            if (new String(key, StandardCharsets.ISO_8859_1).equals(ENABLED)) {
                accounts.setEnabled(value.equals(ByteBuffer.wrap(new byte[] {1})));
            }
        });
        return accounts.build();
    }

    /** Adds the row of a user or a role to a sum, and returns a copy, which does not keep its page in memory. */
    private static ByteBuffer counted(ByteBuffer row, long[] bytes) throws EtcdFileException {
        bytes[0] +=
                EtcdRows.isTruncated(row) ? Integer.MAX_VALUE : row.limit() + (long) FIELD_BYTES * EtcdRows.fields(row);
        if (bytes[0] > MAX_ACCOUNT_BYTES) {
            throw EtcdFileException.unusable(TOO_MANY_ACCOUNTS);
        }
        return Bolt.buffer(row.limit()).put(row).flip();
    }

    /** Two names that are not UTF-8 would become one, with the password or the permissions of either. */
    private static void requireName(String kind, byte[] key, ByteString name) throws EtcdFileException {
        if (!ByteString.copyFrom(key).equals(name)) {
            throw EtcdFileException.corrupt("a " + kind + " is wrong");
        } else if (!name.isValidUtf8()) {
            throw EtcdFileException.unusable(
                    "the name of the " + kind + " " + RecordLimits.quoted(name) + " is not UTF-8; delete it in etcd");
        }
    }
}
