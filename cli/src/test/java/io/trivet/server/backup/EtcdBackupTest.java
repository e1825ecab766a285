package io.trivet.server.backup;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.AlarmType;
import io.trivet.etcd.Permission;
import io.trivet.etcd.StoredRole;
import io.trivet.etcd.StoredUser;
import io.trivet.etcd.UserAddOptions;
import io.trivet.server.Run;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.etcdfile.EtcdFiles;
import io.trivet.server.etcdfile.RecordLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the operator learns of a file of etcd. EtcdPermissionsIT has that of a running member. */
class EtcdBackupTest {
    private static final String RUNNING = "belongs to a running etcd";

    @TempDir
    private Path folder;

    private final EtcdFiles etcd = new EtcdFiles();

    private Path write() {
        try {
            return etcd.writeTo(folder.resolve("db"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void commit() {
        etcd.put("next", 50_000, 0);
        write();
    }

    /** An etcd in another container holds no lock that can be seen here. */
    @Test
    void when_theFileChangesWhileItIsRead_then_itIsNotCalledCorrupt() throws Exception {
        Path file = write();
        String verified = assertThrows(
                        BackupException.class,
                        () -> Restorable.inspect(file, RecordLimits.HIGHEST, pass -> bytes -> commit()))
                .getMessage();
        assertTrue(verified.contains(RUNNING), verified);

        Restorable backup = Restorable.inspect(file, RecordLimits.HIGHEST, Progress.NONE);
        commit();
        String extracted = assertThrows(
                        BackupException.class, () -> backup.extract(folder.resolve("store"), bytes -> {}, part -> {}))
                .getMessage();
        assertTrue(extracted.contains(RUNNING), extracted);
    }

    @Test
    void when_aMembersFileIsCorrupt_then_aCopyOfARunningOneIsNamedAsACause() throws IOException {
        byte[] bytes = Files.readAllBytes(write());
        bytes[3 * 4096]++;
        Path file = Files.write(folder.resolve("copy"), bytes);
        assertEquals(
                "etcd's file " + file + " is corrupt: the header of page 3 is wrong."
                        + " If it was copied while etcd ran, use etcdctl snapshot save instead",
                assertThrows(BackupException.class, () -> Restorable.inspect(file))
                        .getMessage());
    }

    @Test
    @Tag("gate")
    void when_somethingIsLeftOutOrMayNotWork_then_restoreWarnsOfIt() throws IOException {
        etcd.put("forever", 1, 9).put("once", 1, 8).put("once", 1, 0).lease(-5);
        etcd.alarm(0xABC, AlarmType.CORRUPT).alarm(0xDEF, AlarmType.NOSPACE).enableAuth();
        etcd.user(user("root").addRoles("root").setPassword(text("$2a$04$" + "x".repeat(53))));
        etcd.user(user("slow").setPassword(text("$2a$20$" + "x".repeat(53))));
        etcd.user(user("api").setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
        etcd.role(StoredRole.newBuilder()
                .setName(text("odd"))
                .addPermissions(Permission.newBuilder().setRangeEnd(text("\0")))
                .addPermissions(Permission.newBuilder().setKey(text("a")).setRangeEnd(text("b"))));
        assertEquals(
                List.of(
                        "warning: the file has no digest, so corruption may go unnoticed; it may lack etcd's last writes",
                        "warning: etcd has the alarm CORRUPT for its member abc; if the file is of that member,"
                                + " restore that of another",
                        "warning: leases with a negative ID are omitted: 1",
                        "warning: records whose lease etcd does not have never expire: 1, such as the key 'forever'",
                        "warning: the role 'odd' loses its permission READ from '' on, which allows nothing in etcd",
                        "warning: the user 'slow' loses its password, which is no bcrypt hash of cost 4 to 16;"
                                + " set it with etcdctl user passwd",
                        "warning: trivet and its backups need a token now; /v3/auth/authenticate returns one",
                        "warning: etcd's user api has only a certificate; set auth.client_certificates on all nodes"),
                restore());
        assertFalse(
                Files.readString(folder.resolve("data/node.json")).matches("(?s).*backup:[0-9a-f]{64}\\+.*"),
                "0.6.0 makes another store of the file, and its nodes must not join");
    }

    @Test
    void when_theOldNodeIsBeyondTheDefaultBump_then_thatIsRefused() throws Exception {
        Path config = Files.writeString(folder.resolve("node.yaml"), "data_dir: " + folder.resolve("data"));
        String file = write().toString();
        trivet("restore", file, "--config=" + config).succeeds();
        try (DataDirectory ran = DataDirectory.stopped(folder.resolve("data"))) {
            ran.update(ran.identity().with(NodeIdentity.State.MEMBER, NodeIdentity.EMPTY));
        }

        trivet("restore", file, "--config=" + config, "--move-aside")
                .fails(4, "give --bump-revision 3000000000, on all members");
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static StoredUser.Builder user(String name) {
        return StoredUser.newBuilder().setName(text(name));
    }

    /** Returns the warnings. */
    private List<String> restore() throws IOException {
        Path config = Files.writeString(folder.resolve("node.yaml"), "data_dir: " + folder.resolve("data"));
        Run restore = trivet("restore", write().toString(), "--config=" + config, "--tokens=keep")
                .succeeds();
        return restore.err().lines().filter(line -> line.startsWith("warning")).toList();
    }
}
