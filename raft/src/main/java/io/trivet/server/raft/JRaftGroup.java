package io.trivet.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.LearnerStart;
import com.alipay.sofa.jraft.core.NodeLog;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.LogManager;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.raft.election.ElectionTimers;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import org.jspecify.annotations.Nullable;

/** Starts JRaft's node for the cluster's Raft group, and stops it. */
final class JRaftGroup implements AutoCloseable {
    private final RaftGroupService group;

    /** @param firstVoters as in {@link JRaftOptions#nodeOptions} */
    JRaftGroup(
            NodeConfig config,
            String groupId,
            Configuration firstVoters,
            StateMachine stateMachine,
            RaftStorage storage,
            RpcServer server) {
        this.group = new RaftGroupService(
                groupId,
                PeerIds.of(config.self().raft()),
                JRaftOptions.nodeOptions(config, firstVoters, stateMachine, storage),
                server,
                true);
    }

    /**
     * Opens the log, the vote and the snapshots, and starts the node.
     *
     * @throws Refusal when the log has another entry than the store has applied
     * @throws RuntimeException when they cannot be used, or are older than the store
     */
    Node start(Store store, DataFolder folder) {
        long applied = store.appliedIndex(); // a node that runs may apply entries at once
        long appliedTerm = store.appliedTerm();
        Node jraft = ElectionTimers.heldDuring(() -> group.start(false));
        check(jraft, applied);
        LogManager log = NodeLog.of(jraft);
        if (applied >= log.getFirstLogIndex()) {
            long loggedTerm = log.getTerm(applied);
            if (loggedTerm == 0) {
                throw new IllegalStateException("the entry " + applied + " of the raft log cannot be read");
            } else if (loggedTerm != appliedTerm) { // releases up to 0.5.0 let a leader replace such entries
                throw folder.divergence();
            }
        }
        LearnerStart.complete(jraft);
        return jraft;
    }

    /** Every entry is synced before it is applied. So if the log ends before the store does, acknowledged writes are lost. */
    private static void check(@Nullable Node jraft, long applied) {
        if (jraft == null) {
            throw new IllegalStateException("its log or its vote cannot be opened");
        }
        long last = jraft.getLastLogIndex();
        if (last < applied) {
            throw Reason.LOST_WRITES.because("the raft log ends at index " + last + ", but the store has applied index "
                    + applied + "; the log has lost entries");
        }
    }

    /** Stops the node and waits until it has ended. */
    @Override
    public void close() {
        group.shutdown();
        try {
            group.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
