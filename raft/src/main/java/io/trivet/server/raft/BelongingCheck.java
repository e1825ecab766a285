package io.trivet.server.raft;

import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.belonging.BelongingPoll;
import io.trivet.server.raft.belonging.BelongingReport;
import io.trivet.server.raft.belonging.BelongingReport.Peer;
import io.trivet.server.raft.belonging.BelongingRules;
import io.trivet.server.raft.belonging.BelongingVerdict;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.RepeatFilter;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.takeover.OwnLog;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link BelongingPoll} of a node that has its data, and acts on the verdict. It asks all members at the start, while the node has
 * no leader, and once it has applied its own removal. Otherwise it asks those that do not respond, as they may have taken over.
 */
final class BelongingCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BelongingCheck.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** After this many checks without a leader, the node logs which members do not respond. */
    private static final int QUIET_CHECKS = 6;

    private final RaftContext context;
    private final Members members;
    private final OwnLog log;
    private final Takeovers takeovers;
    private final DataDirectory directory;
    private final FatalErrorHandler fatal;

    /** Reads the log, writes the data directory's identity, and owns the fields below. */
    private final TimerThread thread;

    private RepeatFilter troubles = new RepeatFilter();
    private int checksWithoutLeader;
    private boolean hasLoggedWait;

    BelongingCheck(LocalNode local, RaftContext context, OwnLog log, Takeovers takeovers) {
        this.context = context;
        this.members = context.members();
        this.log = log;
        this.takeovers = takeovers;
        this.directory = local.directory();
        this.fatal = local.fatal();
        this.thread = context.scheduler().timer("trivet-belonging");
    }

    /**
     * Must be called before this node takes part in Raft, so that the lost members of a takeover elect no leader if they come back
     * together. Blocks for seconds while a member is silent and none has a leader.
     *
     * @param leaveRaft as in {@link Takeovers#start}
     * @throws Refusal when the node was removed, or a takeover has left it out
     */
    void start(Runnable leaveRaft) {
        BelongingPoll poll = poll(log.loggedMembers());
        List<BelongingReport> reports = poll.ask(
                        poll.peers(),
                        BelongingPoll.TIMEOUT,
                        presence -> presence.identity().isOf(members.incarnation()) && presence.hasLeader())
                .join();
        BelongingVerdict verdict = poll.rules().decide(reports);
        if (verdict instanceof BelongingVerdict.TakenOver takenOver) {
            takeovers.follow(takenOver.successor()).join();
        } else if (verdict instanceof BelongingVerdict.Removed removed && recordRemoval()) {
            throw Reason.REMOVED.because(message(removed));
        }
        takeovers.start(leaveRaft);
        thread.every(INTERVAL, this::check);
    }

    private void check() {
        BelongingPoll poll = poll(log.members());
        boolean asksAll = !log.hasLeader() || poll.rules().removed().contains(members.instance());
        List<Peer> doubtful = poll.peers().stream()
                .filter(peer -> asksAll
                        || !context.transport()
                                .troubles(List.of(peer.address()))
                                .isEmpty())
                .toList();
        logTroubles(poll.peers().stream().map(Peer::address).toList());
        if (!doubtful.isEmpty()) { // this node may serve meanwhile, so it does not wait long for objections
            poll.ask(doubtful, INTERVAL, presence -> false)
                    .thenAcceptAsync(reports -> act(poll.rules(), reports), thread.executor()); // not once it is closed
        }
    }

    /** @param known the members as this node's log has them */
    private BelongingPoll poll(Membership known) {
        BelongingRules rules = new BelongingRules(members.incarnation(), members.instance(), known.removed());
        List<Peer> peers = known.members().stream()
                .filter(member -> !member.id().equals(context.self()))
                .map(member -> Peer.of(member, known))
                .toList();
        return new BelongingPoll(context.scheduler(), context.transport(), rules, peers);
    }

    private void act(BelongingRules rules, List<BelongingReport> reports) {
        BelongingVerdict verdict = rules.decide(reports);
        if (verdict instanceof BelongingVerdict.TakenOver takenOver) {
            takeovers.follow(takenOver.successor());
        } else if (verdict instanceof BelongingVerdict.Removed removed) {
            if (recordRemoval()) {
                fatal.removed(message(removed));
            }
        } else if (!hasLoggedWait && rules.removedInstances(reports).contains(members.instance())) {
            hasLoggedWait = true;
            LOG.info(
                    "{} is leaving the cluster, and runs until the members confirm that no quorum needs it",
                    context.self());
        }
    }

    /**
     * Records the removal in the data directory, so that the node does not start again.
     *
     * @return false when the node has left the cluster for another reason before, which stays recorded
     */
    private boolean recordRemoval() {
        NodeIdentity self = directory.identity();
        try {
            return directory.leave(self.with(NodeIdentity.State.REMOVED, self.origin()));
        } catch (IOException e) {
            LOG.error("cannot note in {} that the node was removed", directory.root(), e);
            return true;
        }
    }

    private String message(BelongingVerdict.Removed removed) {
        Membership remaining = removed.remaining();
        return context.self() + " was removed from the cluster, whose members are "
                + remaining.members().stream().map(Member::id).toList()
                + (remaining.member(context.self()) == null ? "" : "; another data directory takes its place");
    }

    /** Logs why the last requests of a node without a leader got no response, each reason once. */
    private void logTroubles(List<Address> others) {
        if (context.raftState().leader() != null) {
            checksWithoutLeader = 0;
            troubles = new RepeatFilter();
        } else if (++checksWithoutLeader >= QUIET_CHECKS) {
            String why = context.transport().troubles(others);
            String line = context.self() + " knows no leader: " + why;
            if (!why.isEmpty() && troubles.isNew(line)) {
                LOG.warn(line);
            }
        }
    }

    @Override
    public void close() {
        thread.executor().shutdown(); // an interrupt would close files that JRaft still uses
    }
}
