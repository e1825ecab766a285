package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.folder.DataDirectory;
import io.trivet.server.folder.NodeIdentity.State;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this node once it was removed from the cluster. It must not exit before it has lost its vote, as a quorum may
 * need it until then. Runs on the timer.
 *
 * <p>The others send nothing to a removed member, so it may never find its removal in its own log. When this node has
 * known no leader for a while, it asks the others, and logs which of them do not respond. It also asks while it waits
 * for space for a snapshot: a leader that is making it a voter changes no other voter until it has caught up or exited.
 *
 * <p>Only the node's own cluster incarnation can remove it. An incarnation that has taken over also lists the nodes
 * that it has left out as removed, and these may have the only copy of some writes.
 */
public final class RemovalMonitor implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalMonitor.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_RUNS_WITHOUT_LEADER = 3;

    private final RaftContext context;
    private final Members members;
    private final DataDirectory directory;
    private final Executor thread;
    private final FatalErrorHandler fatal;
    private final AtomicBoolean reported = new AtomicBoolean();
    private int withoutLeader;
    private RepeatFilter log = new RepeatFilter();

    /**
     * @param directory where the removal is recorded
     * @param thread may write to the disk
     * @param fatal stops the node afterwards
     */
    public RemovalMonitor(RaftContext context, DataDirectory directory, Executor thread, FatalErrorHandler fatal) {
        this.context = context;
        this.members = context.members();
        this.directory = directory;
        this.thread = thread;
        this.fatal = fatal;
    }

    @Override
    public void run() {
        Membership known = members.current();
        boolean isRemoved = known.removed().contains(members.instance());
        if (isRemoved && hasNoVoteAfter(known.index())) {
            reportRemoved();
        } else if (context.raftState().leader() != null) {
            withoutLeader = 0;
            log = new RepeatFilter();
            if (context.status().get().waitsForSpace()) {
                askOthers();
            }
        } else if (isRemoved || ++withoutLeader >= MAX_RUNS_WITHOUT_LEADER) {
            logTroubles();
            askOthers();
        }
    }

    /**
     * Whether the configuration without this node is applied. The others may need this node to commit it. After a
     * start, Raft has applied less than the store.
     */
    private boolean hasNoVoteAfter(long removalIndex) {
        RaftNode node = context.node();
        return node.appliedIndex() >= removalIndex
                && !node.appliedVoters().all().contains(node.self());
    }

    /** Logs why the last requests got no response, each reason once. */
    private void logTroubles() {
        String troubles = context.transport()
                .troubles(members.list().stream().map(NodeConfig.Member::raft).toList());
        String line = context.self() + " knows no leader: " + troubles;
        if (!troubles.isEmpty() && log.isNew(line)) {
            LOG.warn(line);
        }
    }

    private void askOthers() {
        Predicate<Introduction> isProof = other -> other.provesRemoval(members.incarnation(), members.instance());
        Responses.until(
                        members.others(context.self()),
                        Deadline.after(TIMEOUT, context.scheduler()),
                        (member, by) -> context.transport().ask(member, Question.INTRODUCTION, by),
                        isProof)
                .thenAccept(found -> {
                    if (found.received().values().stream().anyMatch(isProof)) {
                        reportRemoved();
                    }
                });
    }

    private void reportRemoved() {
        if (reported.compareAndSet(false, true)) {
            thread.execute(this::exit);
        }
    }

    private void exit() {
        if (noteRemoved()) {
            Membership known = members.current();
            fatal.removed(context.self() + " was removed from the cluster, whose members are "
                    + known.members().stream().map(Member::id).toList()
                    + (known.member(context.self()) == null ? "" : "; another data directory takes its place"));
        }
    }

    /**
     * Records the removal in the data directory, so that the node does not start again.
     *
     * @return false when the node has left the cluster for another reason before, which stays recorded
     */
    private boolean noteRemoved() {
        try {
            return directory.leave(directory
                    .identity()
                    .with(State.REMOVED, directory.identity().origin()));
        } catch (IOException e) {
            LOG.error("cannot note in {} that the node was removed", directory.root(), e);
            return true;
        }
    }
}
