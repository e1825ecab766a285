package io.trivet.simulation.raft;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.storage.LogState;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Raft group, following Ongaro's dissertation, with JRaft's joint consensus. Its term, its vote and the
 * synced part of its log survive {@link #crash}. This class elects leaders; {@link Replication} and {@link Applier} do
 * the rest. Messages are tasks that {@link Network} runs at the receiver.
 */
public final class RaftMember {
    /** The default of {@code raft.election_timeout}. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final long HEARTBEAT_NANOS = ELECTION_TIMEOUT.toNanos() / 10;

    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    private final EventLoop loop;
    private final Network network;
    private final List<RaftMember> members;
    private final int id;
    private final Random random;
    private final Applier applier;
    private final Replication replication;

    private RaftLog log = new RaftLog();
    private long term;
    private @Nullable RaftMember vote;
    private EntryId noted = EntryId.NONE;

    // Volatile state, which a crash discards.
    private @Nullable SimulatedScheduler process;
    private Role role = Role.FOLLOWER;
    private @Nullable RaftMember leader;
    private long timerResetAt;
    private long electionTimeoutNanos;
    private long resumedAt = -1;
    private long jointIndex;
    private @Nullable Guards guards;
    private final Set<Address> votes = new HashSet<>();

    /** @param members all members of the group, indexed by their ids, including this one */
    public RaftMember(EventLoop loop, Network network, List<RaftMember> members, int id, int size) {
        this.loop = loop;
        this.network = network;
        this.members = members;
        this.id = id;
        this.random = loop.random("raft " + id);
        this.applier = new Applier(this, random, members.isEmpty() ? null : members.get(0).applier);
        this.replication = new Replication(
                this, members, size, applier, loop, network.distance().sync());
    }

    /**
     * Starts taking part in the group.
     *
     * @param storeApplied the last entry that the replica's store has
     */
    void start(SimulatedScheduler on, Replica of, Guards ofNode, long storeApplied) {
        guards = ofNode;
        process = on;
        replication.start(on);
        applier.start(on, of, storeApplied);
        role = Role.FOLLOWER;
        leader = null;
        resetElectionTimer();
        tick(on);
    }

    /** Kills the member's process, and discards what is not on disk. */
    public void crash() {
        if (process != null) {
            process.kill();
        }
        process = null;
        role = Role.FOLLOWER;
        resumedAt = -1;
        log.crash(random);
    }

    /** A copy of its files, with the entries that are not synced yet. */
    public RaftFiles files() {
        RaftMeta.Vote stored = term == 0
                ? null
                : new RaftMeta.Vote(
                        term, vote == null ? RaftMeta.NO_VOTE : vote.address().toString(), null);
        return new RaftFiles(
                log.snapshot(),
                new EntryId(log.base(), log.termAt(log.base())),
                log.range(log.base() + 1, log.last()),
                stored,
                noted,
                null);
    }

    /** Loads the files that the member starts from. Whatever they lack is lost. */
    public void load(RaftFiles files) {
        log = new RaftLog();
        if (files.snapshot() != null) {
            log.take(files.snapshot());
        }
        if (files.entries() != null && files.base().index() == log.base()) {
            files.entries().forEach(log::put);
        }
        log.sync();
        RaftMeta.Vote stored = files.vote();
        term = stored == null ? 0 : stored.term();
        vote = members.stream()
                .filter(member -> stored != null && member.address().toString().equals(stored.candidate()))
                .findAny()
                .orElse(null);
        noted = files.applied();
    }

    /** The port is the id plus one. */
    public Address address() {
        return new Address("member", id + 1);
    }

    public int id() {
        return id;
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }

    public long term() {
        return term;
    }

    /** The leader as far as this member knows; null if it knows none. */
    public @Nullable RaftMember leader() {
        return leader;
    }

    /** Whether this member knows no leader, and its election timer was last reset more than an election timeout ago. */
    boolean isLeaderless() {
        return leader == null && loop.now() - timerResetAt > ELECTION_TIMEOUT.toNanos();
    }

    public boolean runs() {
        return process != null;
    }

    /** The view of the log that a leader's confirmations use. */
    public LogState logState() {
        return new LogState() {
            @Override
            public long term() {
                return term;
            }

            @Override
            public long commitIndex() {
                return replication.committed();
            }

            @Override
            public long bytesAfter(long index) {
                throw new UnsupportedOperationException();
            }

            @Override
            public long writingNanos() {
                throw new UnsupportedOperationException();
            }
        };
    }

    public long applied() {
        return applier.applied();
    }

    void noteApplied(long index) {
        noted = index > noted.index() ? new EntryId(index, log.termAt(index)) : noted;
    }

    RaftLog log() {
        return log;
    }

    Replication replication() {
        return replication;
    }

    private void resetElectionTimer() {
        timerResetAt = loop.now();
        electionTimeoutNanos = ELECTION_TIMEOUT.toNanos() + random.nextInt((int) ELECTION_TIMEOUT.toNanos());
    }

    private void tick(SimulatedScheduler of) {
        of.after(HEARTBEAT_NANOS, () -> {
            if (role == Role.LEADER) {
                replication.keepLeading();
            } else if (loop.now() - timerResetAt > electionTimeoutNanos) {
                leader = null;
                standWhileLeaving();
                if (mayWinPreVote()) {
                    campaign();
                }
            }
            tick(of);
        });
    }

    /**
     * Approximates a pre-vote: only a reachable voter that has a leader is known to refuse. So this member starts more
     * elections than JRaft would.
     */
    private boolean mayWinPreVote() {
        return isQuorum(other -> !other.runs() || other.leader == null || !network.connects(id, other.id));
    }

    boolean isQuorum(Predicate<RaftMember> some) {
        return configuration().voters().areQuorum(voter -> some.test(at(voter)));
    }

    /** The member that an address resolves to. A member's own address always resolves to itself. */
    RaftMember at(Address address) {
        return address.equals(address()) ? this : members.get(address.port() - 1);
    }

    Guards guards() {
        return Objects.requireNonNull(guards);
    }

    Fence fence() {
        return guards().identity().fence();
    }

    /** Sends a request over a connection, which closes when the receiver's process exits. */
    void ask(RaftMember to, Runnable request) {
        SimulatedScheduler receiver = to.process;
        if (receiver != null && guards().connectsTo(to)) {
            network.send(id, to.id, () -> receiver.after(0, request));
        }
    }

    /** Sends a response, which reaches the process that has asked, whatever its name resolves to. */
    void send(RaftMember to, Runnable message) {
        SimulatedScheduler sender = process;
        network.deliver(id, to.id, () -> {
            SimulatedScheduler receiver = to.process;
            if (receiver != null && sender != null) {
                receiver.after(0, message);
            }
        });
    }

    // The configuration

    /** The last configuration in the log, committed or not; see also {@link #standWhileLeaving}. */
    public Configuration configuration() {
        return configurationAt(resumedAt == log.last() ? jointIndex : log.last());
    }

    /** As {@link Voter#campaignWhileLeaving}: until its next entry, the member uses the joint configuration that precedes its removal. */
    private void standWhileLeaving() {
        Map.Entry<Long, Configuration> last = log.configuration(log.last());
        if (last != null
                && !last.getValue().votes(address())
                && last.getKey() > Math.max(applied(), log.base())
                && configurationAt(last.getKey() - 1).votes(address())) {
            resumedAt = log.last();
            jointIndex = last.getKey() - 1;
        }
    }

    public Configuration configurationAt(long index) {
        Map.Entry<Long, Configuration> logged = log.configuration(index);
        return logged == null ? guards().first() : logged.getValue();
    }

    // Elections

    /** Asks for votes now, as when the timeout has passed or the leader hands over. */
    public void campaign() {
        if (process == null
                || role == Role.LEADER
                || !configuration().votes(address())
                || !fence().isPassedAt(log.last())) {
            return;
        } else if (!isQuorum(other ->
                !other.runs() || other.leader == null || other.configuration().votes(address()))) {
            return; // it has missed its removal, and a pre-vote would stop it
        }
        term++;
        vote = this;
        role = Role.CANDIDATE;
        leader = null;
        votes.clear();
        guards().stands();
        resetElectionTimer();
        long asked = term;
        long last = log.last();
        long lastTerm = log.termAt(last);
        for (RaftMember other : members) {
            if (other.id != id && configuration().votes(other.address())) {
                ask(other, () -> other.vote(this, asked, last, lastTerm));
            }
        }
        voted(this, guards().identity().instance(), term);
    }

    /** Asks another voter to start an election. */
    public void handOver(Address to) {
        RaftMember successor = at(to);
        trace("hands over to n" + successor.id);
        ask(successor, successor::campaign);
    }

    private void vote(RaftMember candidate, long ofTerm, long last, long lastTerm) {
        if (!fence().admitsCandidate(last, lastTerm)) {
            return;
        }
        if (ofTerm > term) {
            follow(ofTerm, null);
        }
        long own = log.termAt(log.last());
        boolean hasAll = lastTerm > own || (lastTerm == own && last >= log.last());
        if (ofTerm == term && hasAll && (vote == null || vote.id == candidate.id)) {
            vote = candidate;
            resetElectionTimer();
            String instance = guards().identity().instance();
            send(candidate, () -> candidate.voted(this, instance, ofTerm));
        }
    }

    private void voted(RaftMember voter, String instance, long ofTerm) {
        if (role != Role.CANDIDATE || term != ofTerm) {
            return;
        }
        guards().counts(voter, instance);
        votes.add(voter.address());
        if (configuration().voters().areQuorum(votes::contains)) {
            role = Role.LEADER;
            leader = this;
            trace("leads term " + term);
            replication.lead();
        }
    }

    void follow(long newTerm, @Nullable RaftMember newLeader) {
        if (role == Role.LEADER) {
            trace("no longer leads term " + term);
            applier.execute(Replica::leadsNoMore);
        }
        if (newTerm > term) {
            term = newTerm;
            vote = null;
        }
        role = Role.FOLLOWER;
        leader = newLeader;
        resumedAt = -1;
        if (newLeader != null) {
            applier.execute(of -> of.follows(newLeader, newTerm));
        }
    }

    /** Writes a line about this member to the trace. */
    void trace(String what) {
        loop.trace("n" + id, what);
    }

    boolean acceptsLeader(RaftMember from, long ofTerm) {
        if (!fence().admitsLeader(ofTerm) && !fence().isPassedAt(log.last())) {
            return false;
        } else if (ofTerm < term) {
            long newer = term;
            send(from, () -> from.learnTerm(newer));
            return false;
        }
        if (ofTerm > term || leader != from) {
            follow(ofTerm, from);
        }
        resetElectionTimer();
        return true;
    }

    private void learnTerm(long newer) {
        if (newer > term) {
            follow(newer, null);
        }
    }

    /** Replaces the log up to what is applied by a snapshot. */
    public void compact(Snapshot snapshot) {
        log.take(snapshot);
    }

    /** The snapshot that replaces the beginning of the log; null while the log is complete. */
    public @Nullable Snapshot snapshot() {
        return log.snapshot();
    }
}
