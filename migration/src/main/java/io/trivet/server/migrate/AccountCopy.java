package io.trivet.server.migrate;

import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.SnapshotResponse;
import io.trivet.etcd.StoredAccounts;
import io.trivet.server.etcdfile.AccountWarnings;
import io.trivet.server.etcdfile.EtcdFile;
import io.trivet.server.etcdfile.EtcdFileException;
import io.trivet.server.migrate.CallException.Kind;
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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Copies etcd's users and roles. etcd's API does not return password hashes, so they are read from a snapshot. */
final class AccountCopy {
    private static final Duration SNAPSHOT_READ_TIMEOUT = Duration.ofSeconds(60);

    private final EtcdApiReads etcd;

    /** A directory with space for the snapshot; null to skip users and roles. */
    private final @Nullable Path temporary;

    private StoredAccounts accounts = StoredAccounts.getDefaultInstance();
    private int waitingTokens;

    AccountCopy(EtcdApiReads etcd, @Nullable Path temporary) {
        this.etcd = etcd;
        this.temporary = temporary;
    }

    /**
     * Returns whether there are users or roles to copy. Fails if the cluster has its own. The two sets are not merged,
     * because any client could have created a user in the cluster.
     */
    boolean check(MigrationStatus cluster) throws CallException, InterruptedException {
        try {
            if (temporary == null || !etcd.hasAccounts()) {
                return false;
            }
        } catch (CallException e) {
            throw e.kind() == Kind.NEEDS_USER
                    ? refused(
                            "only a user with the role root can read etcd's users and roles; name one with --from-user")
                    : e;
        }
        if (cluster.getHasUsersOrRoles()) {
            throw refused("the cluster has users or roles of its own; delete them");
        }
        return true;
    }

    /** Reads the users and roles. Call this as late as possible, because changes to them create no revision. */
    StoredAccounts read(MigrationStatus cluster) throws CallException, InterruptedException {
        try {
            accounts = check(cluster)
                    ? fromSnapshot(etcd, Objects.requireNonNull(temporary))
                    : StoredAccounts.getDefaultInstance();
        } catch (EtcdFileException e) {
            throw refused("etcd's snapshot " + e.getMessage());
        } catch (IOException e) {
            throw refused("cannot read the users and roles from a snapshot of etcd in " + temporary + ": "
                    + Disk.reason(e) + "; name another directory with --tmp");
        }
        List<String> lockedOut = AccountWarnings.lockedOut(accounts, cluster.getUsesCertificates());
        if (!lockedOut.isEmpty()) {
            throw refused(lockedOut.get(0));
        }
        waitingTokens = cluster.getWaitingTokens();
        return accounts;
    }

    private static CallException refused(String why) {
        return CallException.refused(why + ", or leave out etcd's users and roles with --skip-users");
    }

    /**
     * Reads the users and roles from a snapshot in a temporary file. Only its owner can read the file, and it is
     * unlinked as soon as it is open.
     */
    private static StoredAccounts fromSnapshot(EtcdApiReads etcd, Path temporary)
            throws CallException, InterruptedException, IOException {
        Path path = Files.createTempFile(temporary, ".trivet-etcd-", "");
        try (FileChannel file = FileChannel.open(
                        path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
                Connection.Responses<SnapshotResponse> snapshot = etcd.snapshot()) {
            OutputStream out = Channels.newOutputStream(file);
            for (SnapshotResponse part = snapshot.next(SNAPSHOT_READ_TIMEOUT);
                    part != null;
                    part = snapshot.next(SNAPSHOT_READ_TIMEOUT)) {
                part.getBlob().writeTo(out);
            }
            EtcdFile read = new EtcdFile(file);
            read.verify(bytes -> {});
            return read.accounts();
        }
    }

    /** Reports what was copied, and what was not. */
    void report(MigrationReport report) {
        if (temporary == null) {
            report.say(
                    "users and roles do not come along, as --skip-users is given; unless tokens are on, every client may do everything");
        } else if (accounts.getUsersCount() + accounts.getRolesCount() > 0) {
            report.say("users: " + accounts.getUsersCount() + ", roles: " + accounts.getRolesCount()
                    + (accounts.getEnabled() ? "; authentication is on, as in etcd" : ""));
        }
        AccountWarnings.of(accounts).forEach(report::warn);
        if (accounts.getEnabled() && waitingTokens > 0) {
            report.warn("the cluster's own tokens count from now on, " + waitingTokens
                    + " of them; GET /v1/auth/tokens lists them");
        }
    }
}
