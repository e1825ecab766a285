package io.trivet.simulation.raft;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.folder.Fence;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.engine.SimulatedThread;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Raft group, after Ongaro's dissertation, with JRaft's joint consensus. Its term, its vote and the synced part of its log outlast {@link #crash}.
 * Messages are tasks that {@link Network} has run at the receiver.
 */
public final class RaftMember {
    /** As {@code raft.election_timeout} has it by default. */
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final long HEARTBEAT_NANOS = ELECTION_TIMEOUT.toNanos() / 10;
    private static final int MOST_ENTRIES = 64;

    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    private final EventLoop loop;
    private final Network network;
    private final List<RaftMember> members;

    /** The terms of the entries that any member has applied, by their indexes. */
    private final Map<Long, Long> appliedTerms;

    private final int id;
    private final Random random;

    private RaftLog log = new RaftLog();
    private long term;
    private @Nullable RaftMember vote;
    private EntryId noted = EntryId.NONE;

    // What a crash ends.
    private @Nullable SimulatedScheduler process;
    private @Nullable SimulatedThread disk;
    private @Nullable SimulatedThread applyThread;
    private @Nullable Replica replica;
    private Role role = Role.FOLLOWER;
    private @Nullable RaftMember leader;
    private long heardAt;
    private long patience;
    private @Nullable Guards guards;
    private final Set<Address> votes = new HashSet<>();
    private long firstOfTerm;
    private @Nullable Address catchingUp;
    private long committed;
    private long applied;
    private final long[] matched;
    private final long[] next;
    private final long[] answeredAt;
    private final boolean[] isAsked;

    /** @param members all of the group, this one at the place of its id */
    public RaftMember(EventLoop loop, Network network, List<RaftMember> members, int id, int size) {
        this.loop = loop;
        this.network = network;
        this.members = members;
        this.appliedTerms = id == 0 ? new HashMap<>() : members.get(0).appliedTerms;
        this.id = id;
        this.random = loop.random("raft " + id);
        this.matched = new long[size];
        this.next = new long[size];
        this.answeredAt = new long[size];
        this.isAsked = new boolean[size];
    }

    /**
     * Takes part from now on.
     *
     * @param storeApplied the last entry that the replica's store has
     */
    void start(SimulatedScheduler on, Replica of, Guards ofNode, long storeApplied) {
        guards = ofNode;
        process = on;
        disk = on.thread("raft-log");
        applyThread = on.thread("raft-apply");
        replica = of;
        role = Role.FOLLOWER;
        leader = null;
        committed = log.base();
        applied = Math.max(storeApplied, log.base());
        heard();
        tick(on);
    }

    /** Forgets what is not on disk. */
    public void crash() {
        if (process != null) {
            process.end();
        }
        process = null;
        replica = null;
        role = Role.FOLLOWER;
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

    /** Takes the files with which it starts. What is lost of them is forgotten. */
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

    /** As far as this member knows; null when it knows none. */
    public @Nullable RaftMember leader() {
        return leader;
    }

    /** How long this member has known no leader. */
    boolean isLeaderless() {
        return leader == null && loop.now() - heardAt > ELECTION_TIMEOUT.toNanos();
    }

    public boolean runs() {
        return process != null;
    }

    public long applied() {
        return applied;
    }

    long lastIndex() {
        return log.last();
    }

    long synced() {
        return log.synced();
    }

    private void heard() {
        heardAt = loop.now();
        patience = ELECTION_TIMEOUT.toNanos() + random.nextInt((int) ELECTION_TIMEOUT.toNanos());
    }

    private void tick(SimulatedScheduler of) {
        of.after(HEARTBEAT_NANOS, () -> {
            if (role == Role.LEADER) {
                Arrays.fill(isAsked, false);
                keepLeading();
            } else if (loop.now() - heardAt > patience) {
                leader = null;
                campaign();
            }
            tick(of);
        });
    }

    private void keepLeading() {
        long since = loop.now() - 2 * ELECTION_TIMEOUT.toNanos();
        if (isQuorum(member -> member == this || answeredAt[member.id] >= since)) {
            replicate();
        } else {
            follow(term, null);
        }
    }

    private boolean isQuorum(Predicate<RaftMember> some) {
        return configuration().voters().areQuorum(voter -> some.test(at(voter)));
    }

    private RaftMember at(Address address) {
        return members.get(address.port() - 1);
    }

    private Guards guards() {
        return Objects.requireNonNull(guards);
    }

    private Fence fence() {
        return guards().identity().fence();
    }

    /** Sends a request over a connection, which ends with the receiver's process. */
    private void ask(RaftMember to, Runnable request) {
        SimulatedScheduler receiver = to.process;
        if (receiver != null && guards().connectsTo(to)) {
            network.send(id, to.id, () -> receiver.after(0, request));
        }
    }

    private void send(RaftMember to, Runnable message) {
        SimulatedScheduler sender = process;
        network.send(id, to.id, () -> {
            SimulatedScheduler receiver = to.process;
            if (receiver != null && sender != null) {
                receiver.after(0, message);
            }
        });
    }

    // The configuration

    /** The log's last one, committed or not. */
    public Configuration configuration() {
        return configurationAt(log.last());
    }

    public Configuration configurationAt(long index) {
        Map.Entry<Long, Configuration> logged = log.configuration(index);
        return logged == null ? guards().first() : logged.getValue();
    }

    boolean isConfigurationCommitted() {
        Map.Entry<Long, Configuration> logged = log.configuration(log.last());
        return logged == null || logged.getKey() <= committed;
    }

    /** Has the leader send its log to a new member; null ends that. */
    void catchUp(@Nullable Address member) {
        catchingUp = member;
        if (member != null) {
            matched[at(member).id] = 0;
            next[at(member).id] = log.last() + 1;
        }
    }

    /** How many entries a member lacks, as far as the leader knows. */
    long lag(Address member) {
        return log.last() - matched[at(member).id];
    }

    void configure(Configuration changed) {
        append(new byte[0], changed);
    }

    private boolean isReplicatedTo(RaftMember other) {
        Configuration now = configuration();
        return now.votes(other.address())
                || now.observers().contains(other.address())
                || other.address().equals(catchingUp);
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
        heard();
        long asked = term;
        long last = log.last();
        long lastTerm = log.termAt(last);
        for (RaftMember other : members) {
            if (other != this && configuration().votes(other.address())) {
                ask(other, () -> other.vote(this, asked, last, lastTerm));
            }
        }
        voted(this, guards().identity().instance(), term);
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
        if (ofTerm == term && hasAll && (vote == null || vote == candidate)) {
            vote = candidate;
            heard();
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
            catchingUp = null;
            role = Role.LEADER;
            leader = this;
            Arrays.fill(next, log.last() + 1);
            Arrays.fill(matched, 0);
            Arrays.fill(answeredAt, loop.now());
            trace("leads term " + term);
            firstOfTerm = append(new byte[0], configuration());
        }
    }

    private void follow(long newTerm, @Nullable RaftMember newLeader) {
        if (role == Role.LEADER && applyThread != null && replica != null) {
            trace("no longer leads term " + term);
            applyThread.execute(replica::leadsNoMore);
        }
        if (newTerm > term) {
            term = newTerm;
            vote = null;
        }
        role = Role.FOLLOWER;
        leader = newLeader;
        Replica of = replica;
        if (newLeader != null && applyThread != null && of != null) {
            applyThread.execute(() -> of.follows(newLeader, newTerm));
        }
    }

    // The log

    /** Tells what happens at this member. */
    void trace(String what) {
        loop.trace("n" + id, what);
    }

    /** Adds an entry to the log of the leader, and returns its index. */
    long append(byte[] data) {
        return append(data, null);
    }

    private long append(byte[] data, @Nullable Configuration configuration) {
        long index = log.last() + 1;
        log.put(new RaftEntry(index, term, data, configuration));
        sync(() -> {
            matched[id] = log.synced();
            commit();
        });
        replicate();
        return index;
    }

    private void sync(Runnable done) {
        SimulatedThread thread = disk;
        long asked = term;
        if (thread != null) {
            thread.execute(() -> {
                log.sync();
                applySoon();
                if (term == asked) {
                    done.run();
                }
            });
        }
    }

    private void replicate() {
        for (RaftMember other : members) {
            if (other != this && !isAsked[other.id] && isReplicatedTo(other)) {
                isAsked[other.id] = true;
                replicate(other);
            }
        }
    }

    private void replicate(RaftMember to) {
        long asked = term;
        long known = committed;
        Snapshot snapshot = log.snapshot();
        if (snapshot != null && next[to.id] <= log.base()) {
            ask(to, () -> to.install(this, asked, snapshot));
            return;
        }
        long before = next[to.id] - 1;
        long beforeTerm = log.termAt(before);
        List<RaftEntry> entries = log.range(before + 1, Math.min(log.last(), before + MOST_ENTRIES));
        ask(to, () -> to.take(this, asked, before, beforeTerm, entries, known));
    }

    private boolean hears(RaftMember from, long ofTerm) {
        if (!fence().admitsLeader(ofTerm) && !fence().isPassedAt(log.last())) {
            return false;
        } else if (ofTerm < term) {
            long newer = term;
            send(from, () -> from.hearOf(newer));
            return false;
        }
        if (ofTerm > term || leader != from) {
            follow(ofTerm, from);
        }
        heard();
        return true;
    }

    private void hearOf(long newer) {
        if (newer > term) {
            follow(newer, null);
        }
    }

    private void take(RaftMember from, long ofTerm, long before, long beforeTerm, List<RaftEntry> entries, long known) {
        if (!hears(from, ofTerm)) {
            return;
        }
        if (before > log.last() || (before >= log.base() && log.termAt(before) != beforeTerm)) {
            long last = Math.min(log.last(), before - 1);
            send(from, () -> from.answered(this, ofTerm, false, last));
            return;
        }
        entries.forEach(this::put);
        long reached = before + entries.size();
        sync(() -> send(from, () -> from.answered(this, ofTerm, true, reached)));
        committed = Math.max(committed, Math.min(known, reached));
        applySoon();
    }

    private void put(RaftEntry entry) {
        if (entry.index() <= committed && entry.index() > log.base() && log.termAt(entry.index()) != entry.term()) {
            throw new IllegalStateException("a committed entry would be replaced: " + entry.index());
        }
        log.put(entry);
    }

    private void install(RaftMember from, long ofTerm, Snapshot snapshot) {
        Replica of = replica;
        if (!hears(from, ofTerm) || of == null || applyThread == null) {
            return;
        }
        if (snapshot.index() > committed) {
            log.take(snapshot);
            committed = snapshot.index();
            applyThread.execute(() -> {
                if (snapshot.index() > applied) {
                    of.install(snapshot);
                    applied = snapshot.index();
                }
                applySoon();
            });
        }
        send(from, () -> from.answered(this, ofTerm, true, snapshot.index()));
    }

    private void answered(RaftMember by, long ofTerm, boolean hasTaken, long last) {
        if (role != Role.LEADER || term != ofTerm || !isReplicatedTo(by)) {
            return;
        }
        answeredAt[by.id] = loop.now();
        isAsked[by.id] = false;
        if (hasTaken) {
            matched[by.id] = Math.max(matched[by.id], last);
            next[by.id] = matched[by.id] + 1;
            commit();
        } else {
            next[by.id] = Math.max(matched[by.id], last) + 1;
        }
        if (isLeader() && next[by.id] <= log.last()) {
            isAsked[by.id] = true;
            replicate(by);
        }
    }

    /** What a majority has synced is committed, if the last of it is of this term (section 3.6.2). */
    private void commit() {
        long majority = Arrays.stream(matched)
                .filter(index -> index > committed && isQuorum(member -> matched[member.id] >= index))
                .max()
                .orElse(0);
        if (role == Role.LEADER && majority > committed && log.termAt(majority) == term) {
            committed = majority;
            applySoon();
            Configuration now = configuration();
            if (isConfigurationCommitted() && now.isJoint()) {
                configure(Configuration.of(now.voters().current(), now.observers()));
            } else if (isConfigurationCommitted() && !now.votes(address())) {
                follow(term, null);
            }
        }
    }

    private void applySoon() {
        if (applyThread != null && applied < Math.min(committed, log.synced())) {
            applyThread.execute(this::apply);
        }
    }

    private void apply() {
        long reach = Math.min(committed, log.synced());
        if (replica == null || applied >= reach || applied < log.base()) { // a snapshot comes first
            return;
        }
        long end = applied + 1 + random.nextInt((int) (reach - applied));
        List<RaftEntry> entries = log.range(applied + 1, end);
        entries.forEach(this::requireSameEverywhere);
        applied = end;
        noted = end > noted.index() ? new EntryId(end, log.termAt(end)) : noted;
        replica.apply(entries);
        boolean hasBegun = entries.stream().anyMatch(entry -> entry.term() == term && entry.index() == firstOfTerm);
        if (hasBegun && role == Role.LEADER) {
            replica.leads(term);
        }
        applySoon();
    }

    /** State Machine Safety (figure 3.2). Only a member that votes after it has lost entries can break it. */
    private void requireSameEverywhere(RaftEntry entry) {
        if (appliedTerms.computeIfAbsent(entry.index(), index -> entry.term()) != entry.term()) {
            throw new IllegalStateException(
                    "a committed entry was lost: another one is applied at index " + entry.index());
        }
    }

    /** Replaces the log up to what is applied by a snapshot. */
    public void compact(Snapshot snapshot) {
        log.take(snapshot);
    }

    /** What stands for the beginning of the log; null while that is there. */
    public @Nullable Snapshot snapshot() {
        return log.snapshot();
    }

    // Reads

    /**
     * Finds an index up to which a read has to wait to see all that was committed before (section 6.4).
     *
     * @param found gets it once a majority has confirmed that this member leads; or -1 at once if it does not
     */
    void readIndex(LongConsumer found) {
        if (role != Role.LEADER || log.termAt(committed) != term) {
            found.accept(-1);
            return;
        }
        long index = committed;
        long asked = term;
        Set<Integer> confirmed = new HashSet<>();
        Consumer<RaftMember> confirm = by -> {
            boolean wasQuorum = isQuorum(member -> confirmed.contains(member.id));
            confirmed.add(by.id);
            if (role == Role.LEADER
                    && term == asked
                    && !wasQuorum
                    && isQuorum(member -> confirmed.contains(member.id))) {
                found.accept(index);
            }
        };
        confirm.accept(this);
        for (RaftMember other : members) {
            if (other != this && configuration().votes(other.address())) {
                ask(other, () -> {
                    if (other.term <= asked && other.fence().admitsLeader(asked)) {
                        other.send(this, () -> confirm.accept(other));
                    }
                });
            }
        }
    }
}
