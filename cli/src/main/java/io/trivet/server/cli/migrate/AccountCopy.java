package io.trivet.server.cli.migrate;

import io.trivet.etcd.MigrationResponse;
import io.trivet.etcd.SnapshotResponse;
import io.trivet.etcd.StoredAccounts;
import io.trivet.server.cli.migrate.CallException.Kind;
import io.trivet.server.cli.records.Text;
import io.trivet.server.migration.EtcdAccounts;
import io.trivet.server.migration.EtcdFile;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** etcd's users and roles. Its API does not give the hashes of passwords, so they are read from a snapshot. */
final class AccountCopy {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final StoredAccounts accounts;

    /** Why there are none although etcd may have some; else empty. */
    private final String omission;

    private AccountCopy(StoredAccounts accounts, String omission) {
        this.accounts = accounts;
        this.omission = omission;
    }

    static AccountCopy none(String reason) {
        return new AccountCopy(StoredAccounts.getDefaultInstance(), reason);
    }

    /** @param temporary a directory with space for the snapshot */
    static AccountCopy read(Reads etcd, Path temporary) throws CallException, InterruptedException {
        try {
            return etcd.hasAccounts() ? new AccountCopy(fromSnapshot(etcd, temporary), "") : none("");
        } catch (CallException e) {
            if (e.kind() == Kind.DENIED) {
                throw CallException.refused(
                        "only a user with the role root can read etcd's users and roles; name one with --from-user, or leave them out with --skip-users");
            }
            throw e;
        } catch (IOException e) {
            throw CallException.refused("cannot read the users and roles from a snapshot of etcd in " + temporary + ": "
                    + Disk.reason(e) + "; name another directory with --tmp, or leave them out with --skip-users");
        }
    }

    /** Only its owner can read the file, and it has no name once it is open. */
    private static StoredAccounts fromSnapshot(Reads etcd, Path temporary)
            throws CallException, InterruptedException, IOException {
        Path path = Files.createTempFile(temporary, ".trivet-etcd-", "");
        try (FileChannel file = FileChannel.open(
                        path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
                Connection.Responses<SnapshotResponse> snapshot = etcd.snapshot()) {
            OutputStream out = Channels.newOutputStream(file);
            for (SnapshotResponse part = snapshot.next(PATIENCE); part != null; part = snapshot.next(PATIENCE)) {
                part.getBlob().writeTo(out);
            }
            if (!snapshot.hasEnded()) {
                throw snapshot.lost("its snapshot does not go on");
            }
            EtcdFile read = new EtcdFile(file);
            read.verify(bytes -> {});
            return read.accounts();
        }
    }

    StoredAccounts accounts() {
        return accounts;
    }

    /** Says what has come along, and what has not. */
    void report(MigrationResponse finished, Screen screen) {
        if (!omission.isEmpty()) {
            screen.say("users and roles do not come along, " + omission);
        } else if (accounts.getUsersCount() + accounts.getRolesCount() > 0) {
            screen.say("users: " + (accounts.getUsersCount() - finished.getKeptUsersCount()) + ", roles: "
                    + (accounts.getRolesCount() - finished.getKeptRolesCount())
                    + (accounts.getEnabled() ? "; authentication is on, as in etcd" : ""));
        }
        name(screen, "users that the cluster had already stay as they were: ", finished.getKeptUsersList());
        name(screen, "roles that the cluster had already stay as they were: ", finished.getKeptRolesList());
        name(screen, "users whose password does not come along: ", EtcdAccounts.losingPassword(accounts));
    }

    private static void name(Screen screen, String what, List<String> names) {
        if (!names.isEmpty()) {
            screen.say(what + Text.line(String.join(", ", names)));
        }
    }
}
