package io.trivet.server.raft.election;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.statemachine.command.Member;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Finds out this node's {@link ContactState}. Thread-safe. */
final class ContactCheck {
    private final RaftContext context;
    private final Voter voter;
    private final AppliedProgress progress;
    private final Supplier<Deadline> deadlines;
    private final Duration applyTimeout;

    /**
     * @param deadlines the deadlines of a read round, so that a node which is only busy still reaches its leader
     * @param applyTimeout how long a node that is behind may apply nothing
     */
    ContactCheck(
            RaftContext context,
            Voter voter,
            AppliedProgress progress,
            Supplier<Deadline> deadlines,
            Duration applyTimeout) {
        this.context = context;
        this.voter = voter;
        this.progress = progress;
        this.deadlines = deadlines;
        this.applyTimeout = applyTimeout;
    }

    /** Blocks until the leader responds or times out, and for up to a second for each other voter. */
    ContactState check() {
        Address leader = voter.leader();
        if (voter.self().equals(leader)) {
            return ContactState.LEADER;
        }
        MemberStatus status = leader == null
                ? MemberStatus.UNREACHABLE
                : context.transport()
                        .ask(leader, Question.STATUS, deadlines.get())
                        .exceptionally(failure -> MemberStatus.UNREACHABLE)
                        .join();
        boolean isApplying = context.scheduler().nanoTime() - progress.advancedAt() <= applyTimeout.toNanos();
        return decide(status, context.raftState().appliedIndex(), isApplying, this::mayHaveQuorum);
    }

    /**
     * This node must follow the leader's log. Receiving heartbeats is not enough: this node's own messages may be
     * lost, or it may apply nothing, because its disk hangs or it waits for a snapshot.
     *
     * @param leader the status of the member that this node takes for the leader. After a pause, that may have exited long ago
     */
    static ContactState decide(MemberStatus leader, long applied, boolean isApplying, BooleanSupplier mayHaveQuorum) {
        if (leader.role() != Role.LEADER) {
            return mayHaveQuorum.getAsBoolean() ? ContactState.PARTITIONED : ContactState.NO_QUORUM;
        }
        return isApplying || applied >= leader.appliedIndex() ? ContactState.LEADER : ContactState.PARTITIONED;
    }

    private boolean mayHaveQuorum() {
        String self = context.self();
        Member own = context.members().current().member(self);
        List<Address> others = context.members().otherVoters(self);
        int all = others.size() + (own == null || own.observer() ? 0 : 1);
        long running =
                others.stream().filter(other -> !ProcessCheck.hasExited(other)).count();
        return running > all / 2;
    }
}
