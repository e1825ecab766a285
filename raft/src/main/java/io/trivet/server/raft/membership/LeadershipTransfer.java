package io.trivet.server.raft.membership;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Voters;
import com.alipay.sofa.jraft.entity.Ballot;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Transfers this node's leadership to another member (Ongaro's dissertation, 3.10) and waits until another node leads.
 * JRaft does not report how a transfer ended, so this polls every few milliseconds.
 */
final class LeadershipTransfer {
    private static final long POLL_MILLIS = 10;

    /** For how long there may be no majority. A member whose connection was lost for a moment can still take over. */
    private static final int MAX_POLLS_ALONE = 40;

    private final Node node;
    private final CachedRaftState raftState;
    private final LeaderDrain drain;
    private final TimerThread thread;

    /** @param thread one that JRaft may block */
    LeadershipTransfer(Node node, CachedRaftState raftState, LeaderDrain drain, TimerThread thread) {
        this.node = node;
        this.raftState = raftState;
        this.drain = drain;
        this.thread = thread;
    }

    /**
     * Starts a transfer.
     *
     * @param to the member to take over, or {@link PeerId#ANY_PEER} for the one with the longest log
     * @param patience how long the entries in flight may take before the transfer begins
     * @return completes when another member leads; fails with {@link Failure.Unavailable} when the transfer did not
     *     begin or was given up, and {@link Failure.Unknown} at the deadline
     */
    CompletableFuture<Void> start(PeerId to, Duration patience, Deadline deadline) {
        return start(to, patience, deadline, () -> await(node.transferLeadershipTo(to), deadline));
    }

    /**
     * As {@link #start}, for a leader that cannot work. JRaft begins no transfer while it gives a member a vote, which may never end with
     * this leader. The other voter is told to begin an election then, and the future completes when it has.
     *
     * @param term the one that this node leads
     */
    CompletableFuture<Void> force(PeerId to, long term, Duration patience, Deadline deadline) {
        return start(to, patience, deadline, () -> {
            Status status = node.transferLeadershipTo(to);
            boolean isChanging = status.getRaftError() == RaftError.EBUSY && node.isLeader(false);
            return isChanging && !to.equals(PeerId.ANY_PEER) ? elect(to, term) : await(status, deadline);
        });
    }

    private CompletableFuture<Void> start(
            PeerId to, Duration patience, Deadline deadline, Supplier<CompletableFuture<Void>> step) {
        if (to.equals(node.getNodeId().getPeerId())) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null)
                .thenComposeAsync(onThread -> drain.stepDown(patience, thread, step), thread);
        return deadline.bound(transfer, LeadershipTransfer::late); // the thread may be blocked for longer
    }

    private CompletableFuture<Void> elect(PeerId to, long term) {
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(node.getNodeId().getPeerId().toString())
                .setPeerId(to.toString())
                .setTerm(term)
                .build();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        int timeout = node.getOptions().getElectionTimeoutMs();
        ((NodeImpl) node)
                .getRpcService()
                .timeoutNow(to.getEndpoint(), request, timeout, new RpcResponseClosureAdapter<>() {
                    @Override
                    public void run(Status status) {
                        if (status.isOk() && getResponse().getSuccess()) {
                            begun.complete(null);
                        } else {
                            begun.completeExceptionally(FailureException.unavailable(
                                    Cause.TRANSFER_FAILED, "the member has begun no election"));
                        }
                    }
                });
        return begun;
    }

    /** @param status JRaft's, when it was asked for the transfer */
    private CompletableFuture<Void> await(Status status, Deadline deadline) {
        if (!status.isOk()) {
            throw FailureException.unavailable(
                    Cause.TRANSFER_FAILED, "the transfer did not begin: " + status.getErrorMsg());
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        int[] alone = {0};
        ScheduledFuture<?> polling = thread.executor()
                .scheduleWithFixedDelay(() -> poll(done, alone), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return deadline.bound(done, LeadershipTransfer::late).whenComplete((result, failure) -> polling.cancel(false));
    }

    private static FailureException late() {
        return FailureException.unknown("the deadline passed before another member led");
    }

    /** Whether there are connections to a majority, without which no member can take over. */
    private boolean hasMajority() {
        ConfigurationEntry voters = Voters.of(node);
        Ballot connected = Voters.ballot(voters);
        PeerId self = node.getNodeId().getPeerId();
        voters.listPeers().stream()
                .filter(peer -> peer.equals(self)
                        || ((NodeImpl) node).getRpcService().checkConnection(peer.getEndpoint(), false))
                .forEach(connected::grant);
        return connected.isGranted();
    }

    /** @param alone for how many polls there has been no majority */
    private void poll(CompletableFuture<Void> done, int[] alone) {
        PeerId leader = raftState.leader();
        if (node.isLeader(false)) {
            // JRaft gives up after an election timeout, and this node goes on as leader.
            done.completeExceptionally(FailureException.unavailable(
                    Cause.TRANSFER_FAILED, "the member did not take over in time; this node leads on"));
        } else if (leader != null) {
            done.complete(null);
        } else if (hasMajority()) {
            alone[0] = 0;
        } else if (++alone[0] > MAX_POLLS_ALONE) {
            done.completeExceptionally(
                    FailureException.unavailable(Cause.TRANSFER_FAILED, "no majority of the members runs any more"));
        }
    }
}
