package io.trivet.server.backup;

import io.trivet.etcd.StoredAccounts;
import io.trivet.server.NodeUser;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.folder.ArchiveNote;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.DataRemoval;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.folder.NodeIdentity.State;
import io.trivet.server.folder.Origin;
import io.trivet.server.migration.AccountWarnings;
import io.trivet.server.migration.RecordLimits;
import io.trivet.server.raft.RaftBootstrap;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Meta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fills a node's data directory from a backup, so that all members restored from the same file start as one new cluster.
 *
 * <p>Nothing is changed before the whole file is verified. After that the folder is marked as being restored until
 * everything is on disk; no node starts on it in that state. A restore that was interrupted is done again from the
 * beginning.
 */
public final class Restore {

    /** The steps after which a crash leaves a different state than before; for tests that crash there. */
    enum Step {
        VERIFIED,
        MOVED_ASIDE,
        MARKED,
        EXTRACTED,
        REBASED,
        BOOTSTRAPPED
    }

    /** Called after each step. */
    interface Observer {
        void done(Step step);
    }

    /**
     * The result of a restore.
     *
     * @param backup what was restored
     * @param revision of the new cluster
     * @param used the revision of the node that was here, 0 if there was none or it cannot be read
     * @param again whether the same backup had been restored here before, so that nothing was done
     * @param movedAside where the node that was there is now; null when there was none
     * @param tokens how many tokens work again that worked when the backup was made
     * @param warnings of what is omitted, or may not work
     */
    public record Result(
            Restorable backup,
            long revision,
            long used,
            int tokens,
            boolean again,
            @Nullable Path movedAside,
            List<String> warnings) {}

    public static final long DEFAULT_BUMP = 1_000_000;

    private final NodeConfig config;
    private final Path root;
    private final long bump;
    private final boolean isBumpChosen;
    private final boolean moveAside;
    private final boolean dropTokens;
    private final String version;
    private final Observer observer;

    /**
     * @param bump how far above the backup's revisions the new cluster's begin, at least 0; null for a million, if that is
     *     above the revision of the folder that is moved aside
     * @param moveAside whether a folder that holds a node is moved aside; otherwise it is refused
     * @param dropTokens whether the backup's tokens are left out
     * @param version of this software
     */
    public Restore(NodeConfig config, @Nullable Long bump, boolean moveAside, boolean dropTokens, String version) {
        this(config, bump, moveAside, dropTokens, version, step -> {});
    }

    Restore(
            NodeConfig config,
            @Nullable Long bump,
            boolean moveAside,
            boolean dropTokens,
            String version,
            Observer observer) {
        this.config = config;
        this.root = config.dataDir().toAbsolutePath().normalize();
        this.bump = bump == null ? DEFAULT_BUMP : bump;
        this.isBumpChosen = bump != null;
        this.moveAside = moveAside;
        this.dropTokens = dropTokens;
        this.version = version;
        this.observer = observer;
    }

    /**
     * Restores a backup file.
     *
     * @throws BackupException when the file is not a complete backup, or the disk fails
     * @throws Refusal when the folder is in use, or holds something that must not be overwritten
     */
    public Result run(Path file, Progress progress) throws BackupException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw Kind.DATA_FOLDER.because(root + " is a file, and no data directory");
        }
        requireElsewhere(file);
        Optional<NodeUser> owner = NodeUser.other(root);
        Restorable backup = Restorable.verify(file, RecordLimits.of(config.limits()), progress);
        observer.done(Step.VERIFIED);
        long revision = backup.revision() + bump;
        Path aside = DataFolder.finishMoveAside(root);
        long used = 0;
        String origin;
        if (isUsed(root)) {
            try (DataFolder old = DataFolder.stopped(root)) {
                if (isRestored(old.identity(), backup, progress)) {
                    return new Result(backup, revision, 0, 0, true, null, List.of());
                } else if (old.identity().state() != State.RESTORING) {
                    requirePermission(old.identity());
                    used = revision(old);
                    requireNewRevisions(used, backup.revision());
                    requireSpace(backup.storeBytes());
                    origin = verifiedOrigin(backup, progress);
                    aside = setAside(old);
                } else {
                    clear(old);
                    origin = verifiedOrigin(backup, progress);
                }
            }
        } else {
            requireSpace(backup.storeBytes());
            origin = verifiedOrigin(backup, progress);
        }
        observer.done(Step.MOVED_ASIDE);
        List<String> warnings = new ArrayList<>();
        int tokens = fill(backup, origin, aside, progress, warnings);
        if (backup instanceof EtcdBackup etcd) {
            warnings.addAll(warnings(etcd.accounts()));
        }
        if (owner.isPresent()) {
            give(owner.get());
        }
        return new Result(backup, revision, used, tokens, false, aside, warnings);
    }

    /**
     * Whether a node's directory may have data. An interrupted restore has none, nor has an empty node that was never part of a cluster.
     * Finishes an interrupted move, as a restore does.
     */
    public static boolean hasData(NodeConfig config) throws BackupException {
        Path root = config.dataDir().toAbsolutePath().normalize();
        DataFolder.finishMoveAside(root);
        if (!isUsed(root)) {
            return false;
        }
        try (DataFolder folder = DataFolder.stopped(root)) {
            NodeIdentity identity = folder.identity();
            boolean onlyWaited =
                    identity.state() == State.NEW && identity.origin().equals(NodeIdentity.EMPTY);
            return !onlyWaited && identity.state() != State.RESTORING;
        } catch (Refusal e) { // the node repairs that, or explains it
            return true;
        }
    }

    private List<String> warnings(StoredAccounts all) {
        StoredAccounts kept = dropTokens ? all.toBuilder().clearUsers().build() : all;
        List<String> warnings = new ArrayList<>(AccountWarnings.of(kept));
        warnings.addAll(AccountWarnings.lockedOut(kept, config.auth().clientCertificates()));
        return warnings;
    }

    /** On the data directory's disk, which has space for the store. */
    private String verifiedOrigin(Restorable backup, Progress progress) throws BackupException {
        return origin(Verification.origin(backup, work(), progress));
    }

    private String origin(String digest) {
        return Origin.restored(digest, bump, dropTokens, config.members());
    }

    /** A hidden name, which is no part of a node. */
    private Path work() {
        return existing().resolve(".trivet-restore-" + root.getFileName());
    }

    /** The data directory, or else the nearest one above it that exists. */
    private Path existing() {
        Path existing = root;
        while (!Files.exists(existing)) {
            existing = Disk.parent(existing);
        }
        return existing;
    }

    /** What an interrupted restore has left is of no use, and takes the space. */
    private void clear(DataFolder interrupted) throws BackupException {
        try {
            DataRemoval.clear(interrupted);
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot empty " + root, e);
        }
    }

    /** Or the node could not use what root has restored. */
    private void give(NodeUser owner) throws BackupException {
        try {
            owner.ownAll(root);
        } catch (IOException e) {
            throw Kind.DISK.failed("all is restored, but " + root + " cannot be given to " + owner.name(), e);
        }
    }

    /** The folder is renamed or cleared before the file is read a second time, so the file must not be in it. */
    private void requireElsewhere(Path file) throws BackupException {
        try {
            if (Files.exists(file) && Files.exists(root) && file.toRealPath().startsWith(root.toRealPath())) {
                throw Kind.IN_THE_WAY.because(
                        file + " lies in the data directory that it is to be restored to; move it elsewhere first");
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look into " + root, e);
        }
    }

    private static boolean isUsed(Path root) throws BackupException {
        try {
            return DataFolder.isUsed(root);
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look into " + root, e);
        }
    }

    private boolean isRestored(NodeIdentity identity, Restorable backup, Progress progress) throws BackupException {
        return identity.state() == State.NEW
                && !identity.origin().equals(NodeIdentity.EMPTY)
                && identity.nodeId().equals(config.nodeId())
                && identity.clusterId().equals(config.clusterId())
                && identity.origin()
                        .equals(backup.isExtract() ? verifiedOrigin(backup, progress) : origin(backup.origin()));
    }

    private void requirePermission(NodeIdentity identity) throws BackupException {
        if (!moveAside) {
            throw Kind.DATA_FOLDER.because("the data directory " + root + " holds " + identity.nodeId() + " of cluster "
                    + identity.clusterId() + " already; --move-aside keeps it under another name");
        }
    }

    /** Otherwise clients would take new records for those that they know from the old cluster. */
    private void requireNewRevisions(long used, long backedUp) throws BackupException {
        if (!isBumpChosen && used >= backedUp + bump) {
            long enough = ((used - backedUp) / DEFAULT_BUMP + 2) * DEFAULT_BUMP;
            throw Kind.DATA_FOLDER.because("the data directory " + root + " is at revision " + used
                    + ", and the new cluster would use revisions above " + (backedUp + bump)
                    + " again: give --bump-revision " + enough + ", on all members");
        }
    }

    /** No client has seen those of a node that was restored and never ran. */
    private long revision(DataFolder old) {
        if (old.identity().state() == State.NEW) {
            return 0;
        }
        try {
            return new StoppedNode(root, work(), version, false).revision(old);
        } catch (BackupException e) { // its log may be why there is a restore
            return storedRevision(old);
        }
    }

    private static long storedRevision(DataFolder old) {
        try (Database database = Database.openToRead(old.store(), StoppedNode.STORE)) {
            return Meta.open(database).revision();
        } catch (StoreException e) { // it may be why there is a restore
            return 0;
        }
    }

    private void requireSpace(long bytes) throws BackupException {
        try {
            Disk.deleteTree(work()); // of a restore that was interrupted
            long usable = Files.getFileStore(existing()).getUsableSpace();
            if (usable < bytes) {
                throw Kind.DISK.because(
                        "the restore needs " + bytes + " bytes on the disk of " + root + ", which has " + usable);
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look at the disk of " + root, e);
        }
    }

    private Path setAside(DataFolder old) throws BackupException {
        try {
            return old.moveAside();
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot move aside what is in " + root, e);
        }
    }

    private int fill(Restorable backup, String origin, @Nullable Path aside, Progress progress, List<String> warnings)
            throws BackupException {
        try (DataFolder folder = DataFolder.restore(config)) {
            observer.done(Step.MARKED);
            DataRemoval.clear(folder);
            warnings.addAll(backup.extract(folder.store(), progress.begin("restored")));
            observer.done(Step.EXTRACTED);
            RestoredStore.rebase(folder.store(), config.clusterId(), bump, StoppedNode.STORE);
            if (dropTokens) {
                RestoredStore.removeTokens(folder.store(), StoppedNode.STORE);
            }
            observer.done(Step.REBASED);
            int tokens;
            try (Store store = Store.open(folder.store(), config.clusterId(), StoppedNode.STORE)) {
                tokens = store.tokens().size();
                KnownDigests digests = new KnownDigests();
                if (backup instanceof TrivetBackup own) {
                    digests.learn(folder.store(), own.file().manifest());
                }
                RaftBootstrap.make(
                        config.members().stream().map(NodeConfig.Member::raft).toList(),
                        folder.raft(),
                        store,
                        version,
                        digests);
            }
            if (aside != null) { // the backup may lack the archiver's token
                ArchiveNote.copy(aside, folder.raft());
            }
            observer.done(Step.BOOTSTRAPPED);
            folder.update(folder.identity().with(State.NEW, origin));
            return tokens;
        } catch (IOException | UncheckedIOException | StoreException e) {
            throw Kind.DISK.failed("the restore into " + root + " failed, and can be run again", e);
        }
    }
}
