package io.trivet.server.backup;

import io.trivet.etcd.StoredAccounts;
import io.trivet.server.NodeUser;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.AgeBump;
import io.trivet.server.directory.ArchiveNote;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataRemoval;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Origin;
import io.trivet.server.directory.Takeover;
import io.trivet.server.etcdfile.AccountWarnings;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.RaftBootstrap;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills a node's data directory from a backup, so that all members restored from the same file start as one new cluster.
 *
 * <ol>
 *   <li>The {@link Destination} is locked, and refused if its data must not be replaced.
 *   <li>{@link StagedBackup} extracts and verifies the whole file. If it has tokens, a {@link TokenChoice} is required. Until then, a node's data
 *       is unchanged.
 *   <li>The old node is moved aside, and the directory is marked as being restored. No node starts on it in that state.
 *   <li>The staged store is renamed into place and rebased, and gets a Raft snapshot and an empty log.
 *   <li>When all of that is on disk, the directory is no longer marked as being restored.
 * </ol>
 *
 * <p>An interrupted restore is repeated from the beginning. By default the revision of a backup is raised only when the members form
 * the cluster: see {@link AgeBump}.
 */
public final class Restore {
    /** The steps after which a crash leaves a different state than before; for tests that crash there. */
    enum Step {
        VERIFIED,
        MOVED_ASIDE,
        MARKED,
        INSTALLED,
        REBASED,
        BOOTSTRAPPED,
        COMPLETE
    }

    /**
     * The result of a restore.
     *
     * @param backup what was restored
     * @param revision the new cluster's first revision or, if that depends on the backup's age, a lower bound
     * @param isByAge whether it does
     * @param again whether the same backup had been restored here before, so that nothing was done
     * @param movedAside where the node that was there is now; null when there was none
     * @param tokens the number of the backup's tokens that are valid again
     * @param warnings about what is omitted, or may not work
     */
    public record Result(
            Restorable backup,
            long revision,
            boolean isByAge,
            int tokens,
            boolean again,
            @Nullable Path movedAside,
            List<String> warnings) {}

    /** The default for a file of etcd, which does not say how old it is. */
    private static final long ETCD_BUMP = Takeover.MIN_BUMP;

    private final NodeConfig config;
    private final Path root;
    private final @Nullable Long chosenBump;
    private final boolean moveAside;
    private final @Nullable TokenChoice choice;
    private final boolean dropTokens;
    private final String version;
    private final Consumer<Step> observer;

    /**
     * @param bump how far above the backup's revision the new cluster begins, at least 0; null for an {@link AgeBump}.
     *     For a file of etcd, null is a billion, provided that the result is above the revision of the directory that is moved aside
     * @param moveAside whether a directory that holds data is moved aside; otherwise it is refused
     * @param choice null refuses a backup that has tokens or users
     * @param version the version of this software
     */
    public Restore(
            NodeConfig config, @Nullable Long bump, boolean moveAside, @Nullable TokenChoice choice, String version) {
        this(config, bump, moveAside, choice, version, step -> {});
    }

    Restore(
            NodeConfig config,
            @Nullable Long bump,
            boolean moveAside,
            @Nullable TokenChoice choice,
            String version,
            Consumer<Step> observer) {
        this.config = config;
        this.root = config.dataDir().toAbsolutePath().normalize();
        this.chosenBump = bump;
        this.moveAside = moveAside;
        this.choice = choice;
        this.dropTokens = choice == TokenChoice.DROP;
        this.version = version;
        this.observer = observer;
    }

    /**
     * Restores a backup file.
     *
     * @throws BackupException when the file is not a complete backup, its tokens need a choice, or the disk fails
     * @throws Refusal when the directory is in use, or holds something that must not be overwritten
     */
    public Result run(Path file, Progress progress) throws BackupException {
        List<Result> results = new ArrayList<>();
        runAll(List.of(this), file, progress, (node, result) -> results.add(result));
        return results.get(0);
    }

    /**
     * Restores several members as {@link #run} does, but verifies the file only once. No member's data is replaced until the store is staged
     * for all. The first member's limits apply to the records of etcd.
     *
     * @param done receives each member's result as soon as it is restored
     */
    public static void runAll(List<Restore> members, Path file, Progress progress, BiConsumer<NodeConfig, Result> done)
            throws BackupException {
        Set<Path> roots = new HashSet<>();
        for (Restore member : members) {
            if (member.config.isObserver()) {
                throw Refusal.Reason.CONFIGURATION.because("the configuration lists " + member.config.nodeId()
                        + " as an observer, and only voters are restored: start it with an empty data directory, and add it to the"
                        + " restored cluster with " + Installation.command("member sync"));
            }
            Destination.requireUsable(member.root, file);
            if (!roots.add(member.root)) {
                throw Kind.IN_THE_WAY.because("two members have the same data directory, " + member.root);
            }
        }
        Restorable backup =
                Restorable.inspect(file, RecordLimits.of(members.get(0).config.limits()), progress);
        List<Job> jobs = new ArrayList<>();
        try (StagedBackup staged = new StagedBackup(backup, progress)) {
            for (Restore member : members) {
                jobs.add(member.new Job(staged));
            }
            for (Job job : jobs) {
                job.check();
            }
            for (Job job : jobs) {
                job.stage();
            }
            staged.requireIntactFile();
            for (Job job : jobs) {
                done.accept(job.config(), job.install());
            }
        } finally {
            jobs.forEach(job -> job.destination.close());
        }
    }

    /**
     * Whether a node's directory may have data. An interrupted restore has none, nor has an empty node that was never part of a cluster.
     * Finishes an interrupted move or change of owner, as a restore does.
     */
    public static boolean hasData(NodeConfig config) throws BackupException {
        Path root = config.dataDir().toAbsolutePath().normalize();
        DataDirectory.finishMoveAside(root); // outside the try: a failure here does not mean that there is data
        try (Destination destination = Destination.open(root)) {
            NodeIdentity node = destination.node();
            if (node == null || isEmpty(node)) {
                return false;
            } else if (node.state() == State.NEW) {
                destination.giveTo(destination.user());
            }
            return true;
        } catch (Refusal e) { // the node repairs or reports the problem when it starts
            return true;
        }
    }

    /** This member's progress through one run. */
    private final class Job {
        private final Destination destination = Destination.open(root);
        private final StagedBackup staged;
        private final Restorable backup;

        /** The backup, if its revision is raised by its age; otherwise null. */
        private final @Nullable TrivetBackup byAge;

        /** How far the restore itself raises the revision. */
        private final long bump;

        private Optional<NodeUser> owner = Optional.empty();
        private boolean isAlreadyRestored;
        private long usedRevision;

        Job(StagedBackup staged) throws BackupException {
            this.staged = staged;
            this.backup = staged.backup();
            this.byAge = chosenBump == null && backup instanceof TrivetBackup own ? own : null;
            this.bump = byAge != null ? 0 : Objects.requireNonNullElse(chosenBump, ETCD_BUMP);
        }

        NodeConfig config() {
            return config;
        }

        void check() throws BackupException {
            StagingDirectory.deleteAbandoned(root); // first, as finding the old node's revision needs space too
            NodeIdentity node = destination.node();
            isAlreadyRestored = node != null && isRestoredFromIt(node);
            if (node != null && !isAlreadyRestored) {
                requirePermission(node);
                usedRevision = destination.revision(version);
            }
            owner = destination.user();
            if (byAge != null) {
                usedRevision = Math.max(usedRevision, destination.earlierRevision());
            } else if (chosenBump == null) {
                requireNewRevisions(usedRevision, backup.revision());
            }
        }

        private boolean isRestoredFromIt(NodeIdentity node) throws BackupException {
            return node.state() == State.NEW
                    && node.incarnation() == null
                    && !node.origin().equals(NodeIdentity.EMPTY)
                    && node.nodeId().equals(config.nodeId())
                    && node.clusterId().equals(config.clusterId())
                    && node.origin().equals(origin());
        }

        private String origin() throws BackupException {
            return byAge == null
                    ? Origin.restored(staged.origin(root), bump, dropTokens, config.voters())
                    : Origin.restoredByAge(staged.origin(root), dropTokens, config.voters());
        }

        void stage() throws BackupException {
            if (!isAlreadyRestored) {
                destination.clearInterrupted();
                staged.stage(root);
                staged.accounts().requireChoice(choice);
                observer.accept(Step.VERIFIED);
            }
        }

        Result install() throws BackupException {
            Result result = isAlreadyRestored ? result(0, null, List.of()) : replace();
            destination.giveTo(owner); // also if it was restored already, as a kill may have come just before this
            return result;
        }

        private Result replace() throws BackupException {
            Path aside = destination.vacate(staged.store(root));
            observer.accept(Step.MOVED_ASIDE);
            List<String> warnings = new ArrayList<>(staged.warnings());
            if (backup instanceof EtcdBackup etcd) {
                warnings.addAll(warnings(etcd.accounts()));
            }
            warnings.addAll(staged.accounts().warnings(dropTokens, config.auth()));
            if (byAge == null && usedRevision >= backup.revision() + bump) {
                warnings.add("the node that was here is at revision " + usedRevision
                        + ", so clients may take new records for those that they know: restore all members again with a larger"
                        + " --bump-revision");
            }
            int tokens = fill(aside, warnings);
            observer.accept(Step.COMPLETE);
            return result(tokens, aside, warnings);
        }

        private Result result(int tokens, @Nullable Path aside, List<String> warnings) {
            long revision = byAge == null ? backup.revision() + bump : Math.max(byAge.highestRevision(), usedRevision);
            return new Result(backup, revision, byAge != null, tokens, isAlreadyRestored, aside, warnings);
        }

        /** Returns the number of tokens in the restored store. */
        private int fill(@Nullable Path aside, List<String> warnings) throws BackupException {
            try (DataDirectory directory = DataDirectory.restore(config)) {
                observer.accept(Step.MARKED);
                DataRemoval.clear(directory);
                staged.moveTo(root, directory.store());
                observer.accept(Step.INSTALLED);
                RestoredStore.rebase(directory.store(), config.clusterId(), bump, StoppedNode.STORE);
                if (dropTokens) {
                    RestoredStore.removeTokens(directory.store(), StoppedNode.STORE);
                }
                observer.accept(Step.REBASED);
                int tokens;
                AgeBump later;
                try (Store store = Store.open(directory.store(), config.clusterId(), StoppedNode.STORE)) {
                    tokens = store.tokens().size();
                    later = ageBump(store);
                    bootstrap(directory, store);
                }
                if (later != null && !later.hasAge()) {
                    warnings.add("the cluster needs one member with a usable clock, and this one " + later.advice());
                }
                if (aside != null) { // the backup may lack the archiver's token
                    ArchiveNote.copy(aside, directory.raft());
                }
                observer.accept(Step.BOOTSTRAPPED);
                directory.update(directory.identity().with(State.NEW, origin()).with(later));
                return tokens;
            } catch (IOException | UncheckedIOException | StoreException e) {
                throw Kind.DISK.failed("the restore into " + root + " failed, and can be run again", e);
            }
        }

        private @Nullable AgeBump ageBump(Store store) {
            return byAge == null
                    ? null
                    : new AgeBump(
                            byAge.highestRevision(), byAge.dataTime(store.wallMillis()), usedRevision, Instant.now());
        }

        private void bootstrap(DataDirectory directory, Store store) throws IOException {
            KnownDigests digests = new KnownDigests();
            if (backup instanceof TrivetBackup own) {
                digests.learn(directory.store(), own.file().manifest());
            }
            RaftBootstrap.make(
                    config.voters().stream().map(NodeConfig.Member::raft).toList(),
                    directory.raft(),
                    store,
                    version,
                    digests);
        }
    }

    private List<String> warnings(StoredAccounts all) {
        StoredAccounts kept =
                dropTokens ? all.toBuilder().clearUsers().clearEnabled().build() : all;
        List<String> warnings = new ArrayList<>(AccountWarnings.of(kept));
        warnings.addAll(AccountWarnings.lockedOut(kept, config.auth().clientCertificates()));
        return warnings;
    }

    /** Whether a node has only waited for a cluster. */
    private static boolean isEmpty(NodeIdentity node) {
        return node.state() == State.NEW && node.origin().equals(NodeIdentity.EMPTY);
    }

    private void requirePermission(NodeIdentity identity) throws BackupException {
        if (!moveAside && !isEmpty(identity)) {
            throw Kind.DATA_DIRECTORY.because("the data directory " + root + " holds " + identity.nodeId()
                    + " of cluster " + identity.clusterId() + " already; --move-aside keeps it under another name");
        }
    }

    /**
     * Refuses the default bump of etcd's files if it would reuse revisions: clients would mistake new records for those that they know
     * from the old cluster.
     */
    private void requireNewRevisions(long used, long backedUp) throws BackupException {
        if (used >= backedUp + ETCD_BUMP) {
            long enough = ((used - backedUp) / ETCD_BUMP + 2) * ETCD_BUMP;
            throw Kind.DATA_DIRECTORY.because("the data directory " + root + " is at revision " + used
                    + ", and the new cluster would use revisions above " + (backedUp + ETCD_BUMP)
                    + " again: give --bump-revision " + enough + ", on all members");
        }
    }
}
