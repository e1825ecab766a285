package io.trivet.server.raft;

import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.jraft.DivergenceCheck;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link DivergenceCheck} of a node, and stops the node when that finds something. Thread-safe. */
final class Divergence implements DivergenceCheck.Log {

    private static final Logger LOG = LoggerFactory.getLogger(Divergence.class);

    private final RaftNode node;
    private final RaftLog log;
    private final RaftStorage storage;
    private final Store store;
    private final DataDirectory directory;
    private final Runnable leaveRaft;
    private final FatalErrorHandler fatal;
    private final AppliedFile noted;
    private final AtomicLong applied;

    /**
     * @param node has started, and receives no message yet
     * @param leaveRaft stops this node from taking part in Raft, and from serving linearizable reads
     */
    Divergence(
            RaftNode node,
            RaftStorage storage,
            AppliedFile noted,
            Store store,
            DataDirectory directory,
            Runnable leaveRaft,
            FatalErrorHandler fatal) {
        this.node = node;
        this.log = node.log();
        this.storage = storage;
        this.noted = noted;
        this.store = store;
        this.directory = directory;
        this.leaveRaft = leaveRaft;
        this.fatal = fatal;
        this.applied = new AtomicLong(store.appliedIndex());
        node.onApplied(index -> applied.accumulateAndGet(index, Math::max));
    }

    DivergenceCheck check() {
        return new DivergenceCheck(this, this::conflictAt, this::stopForGood);
    }

    @Override
    public long appliedIndex() {
        return Math.max(applied.get(), noted.index());
    }

    @Override
    public long committedIndex() {
        return Math.max(node.commitIndex(), Math.max(appliedIndex(), store.appliedIndex()));
    }

    @Override
    public long currentTerm() {
        return storage.term();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public long term(long index) {
        return log.term(index);
    }

    @Override
    public @Nullable RaftEntry entry(long index) {
        return storage.log().intactEntry(index);
    }

    /**
     * Stops the node after a conflict. If only Raft's own entries conflict, a restart is enough: JRaft cannot roll them
     * back either, but does not remember after a restart that it has applied them.
     */
    private void conflictAt(long index) {
        if (index <= Math.max(store.appliedIndex(), noted.index())) {
            stopForGood();
        } else {
            leaveRaft.run();
            fatal.halt(
                    "the leader's log lacks the committed entry " + index
                            + ", which has no writes: a member has forgotten entries; start this node again",
                    null);
        }
    }

    private void stopForGood() {
        leaveRaft.run();
        try {
            NodeIdentity self = directory.identity();
            directory.leave(self.with(State.DIVERGED, self.origin()));
        } catch (IOException e) { // the divergence is found again after the next start
            LOG.error("cannot note in {} that the node has diverged: {}", directory.root(), Disk.reason(e));
        }
        Refusal diverged = IdentityRules.diverged(directory.identity(), directory.root());
        fatal.halt(String.valueOf(diverged.getMessage()), diverged);
    }
}
