package io.trivet.server.raft.election;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.PreVoteRules;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.server.raft.status.RaftContext;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts an early election when this node starts, and when the connection from the leader shows that it has exited or is
 * silent. Has a thread of its own, as JRaft's lock and connecting may block it.
 */
public final class Elections implements PreVoteRules, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final RaftContext context;
    private final Voter voter;
    private final EarlyElection election;
    private final ContactCheck contact;
    private final TimerThread thread;
    private volatile boolean isClosed;

    /** @param rounds the deadlines of read rounds */
    public Elections(
            NodeConfig.Raft config,
            RaftContext context,
            Voter voter,
            MemberNetwork network,
            AppliedProgress progress,
            Supplier<Deadline> rounds) {
        this.context = context;
        this.voter = voter;
        this.contact = new ContactCheck(context, voter, progress, rounds, config.maxStalenessForServing());
        this.thread = context.scheduler().timer("trivet-election");
        long timeout = config.electionTimeout().toNanos();
        this.election = new EarlyElection(
                voter,
                this::hasExited,
                new SupportedCandidate(voter.self(), context.scheduler()),
                timeout,
                this::after,
                context.scheduler());
        LeaderConnection connection = network.leaderConnection();
        connection.onLost(() -> after(0, election::connectionLost));
        Runnable timedOut = () -> {
            connection.timedOut();
            after(0, election::leaderSilent);
        };
        new SilenceTimer(timeout, context.scheduler(), network::onRequestThread, connection::lastContactAt, timedOut)
                .start();
        thread.every(INTERVAL, this::connect);
        thread.every(INTERVAL, this::campaignWhileLeaving);
    }

    /** Called when this node starts to take part in Raft. */
    public void started() {
        after(0, election::started);
    }

    /**
     * Schedules a task unless closed. A closed timer would run a new task on the caller's thread, and still runs those
     * that it has.
     */
    private void after(long nanos, Runnable task) {
        if (!isClosed) {
            thread.after(nanos, () -> {
                if (!isClosed) {
                    task.run();
                }
            });
        }
    }

    private boolean hasExited(Address leader, long term) {
        boolean exited = context.members().has(leader) && ProcessCheck.hasExited(leader);
        if (exited) {
            context.leadership().leaderExited(term);
        }
        return exited;
    }

    /** Connects to the other voters in advance, as followers exchange nothing until they ask for votes. */
    private void connect() {
        if (voter.hasLeaderContact()) {
            voter.voters().all().stream()
                    .filter(other -> !other.equals(voter.self()))
                    .forEach(voter::connect);
        }
    }

    private void campaignWhileLeaving() {
        if (leader() == null) {
            voter.campaignWhileLeaving();
        }
    }

    @Override
    public @Nullable Address leader() {
        return context.raftState().leader();
    }

    @Override
    public boolean grants(PreVote request, boolean granted) {
        return election.grants(request, granted);
    }

    @Override
    public EntryId lastEntry() {
        return context.node().log().lastSynced();
    }

    /** See {@link ContactCheck#check}. */
    public ContactState contact() {
        return contact.check();
    }

    @Override
    public void close() {
        isClosed = true;
        thread.executor().shutdown(); // an interrupt would close files that JRaft still uses
    }
}
