package io.trivet.simulation.raft;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.Confirmations;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.engine.SimulatedThread;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's and the follower's side of a member's log replication (section 3.5), and what a leader learns from it.
 */
final class Replication {
    private static final int MAX_ENTRIES = 64;

    private final RaftMember self;
    private final List<RaftMember> members;
    private final Applier applier;
    private final EventLoop loop;
    private final long[] matched;
    private final long[] next;
    private final long[] respondedAt;
    private final Duration syncTime;

    /** The last entry that was sent to each member. As in JRaft, later ones follow without waiting for its response. */
    private final long[] sent;

    private @Nullable SimulatedThread disk;
    private @Nullable Address catchingUp;
    private long committed;

    Replication(
            RaftMember self, List<RaftMember> members, int size, Applier applier, EventLoop loop, Duration syncTime) {
        this.self = self;
        this.members = members;
        this.applier = applier;
        this.loop = loop;
        this.matched = new long[size];
        this.next = new long[size];
        this.respondedAt = new long[size];
        this.sent = new long[size];
        this.syncTime = syncTime;
    }

    void start(SimulatedScheduler process) {
        disk = process.thread("raft-log");
        committed = log().base();
    }

    /** The last entry that is both committed and synced. */
    long applicable() {
        return Math.min(committed, log().synced());
    }

    long committed() {
        return committed;
    }

    /** Begins a leader's term. */
    void lead() {
        catchingUp = null;
        Arrays.fill(next, log().last() + 1);
        Arrays.fill(matched, 0);
        Arrays.fill(respondedAt, loop.now());
        applier.leadFrom(append(new byte[0], self.configuration()));
    }

    /** Sends heartbeats, or steps down without a quorum. */
    void keepLeading() {
        long since = loop.now() - 2 * RaftMember.ELECTION_TIMEOUT.toNanos();
        if (self.isQuorum(member -> member == self || respondedAt[member.id()] >= since)) {
            replicate();
        } else {
            self.follow(self.term(), null);
        }
    }

    boolean isConfigurationCommitted() {
        Map.Entry<Long, Configuration> logged = log().configuration(log().last());
        return logged == null || logged.getKey() <= committed;
    }

    /** Makes the leader replicate its log to a new member; null stops that. */
    void catchUp(@Nullable Address member) {
        catchingUp = member;
        if (member != null) {
            matched[self.at(member).id()] = 0;
            next[self.at(member).id()] = log().last() + 1;
        }
    }

    /** How many entries a member lacks, as far as the leader knows. */
    long lag(Address member) {
        return log().last() - matched[self.at(member).id()];
    }

    void configure(Configuration changed) {
        append(new byte[0], changed);
    }

    private boolean isReplicatedTo(RaftMember other) {
        Configuration now = self.configuration();
        return now.votes(other.address())
                || now.observers().contains(other.address())
                || other.address().equals(catchingUp);
    }

    /** Adds an entry to the log of the leader, and returns its index. */
    long append(byte[] data) {
        return append(data, null);
    }

    private long append(byte[] data, @Nullable Configuration configuration) {
        long index = log().last() + 1;
        log().put(new RaftEntry(index, self.term(), data, configuration));
        sync(() -> {
            matched[self.id()] = log().synced();
            commit();
        });
        replicate();
        return index;
    }

    private void sync(Runnable done) {
        SimulatedThread thread = disk;
        long asked = self.term();
        if (thread != null) {
            Runnable synced = () -> {
                log().sync();
                applier.applySoon();
                if (self.term() == asked) {
                    done.run();
                }
            };
            thread.schedule(synced, syncTime.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void replicate() {
        for (RaftMember other : members) {
            if (other.id() != self.id() && isReplicatedTo(other)) {
                replicate(other);
            }
        }
    }

    /** Repeats the entries that are not acknowledged yet, as messages may overtake each other. */
    private void replicate(RaftMember to) {
        long asked = self.term();
        long known = committed;
        Snapshot snapshot = log().snapshot();
        if (snapshot != null && next[to.id()] <= log().base()) {
            sent[to.id()] = snapshot.index();
            self.ask(to, () -> to.replication().install(self, asked, snapshot));
            return;
        }
        long before = next[to.id()] - 1;
        long beforeTerm = log().termAt(before);
        List<RaftEntry> entries = log().range(before + 1, Math.min(log().last(), before + MAX_ENTRIES));
        sent[to.id()] = before + entries.size();
        self.ask(to, () -> to.replication().take(self, asked, before, beforeTerm, entries, known));
    }

    private void take(RaftMember from, long ofTerm, long before, long beforeTerm, List<RaftEntry> entries, long known) {
        if (!self.acceptsLeader(from, ofTerm)) {
            return;
        }
        if (before > log().last() || (before >= log().base() && log().termAt(before) != beforeTerm)) {
            long last = Math.min(log().last(), before - 1);
            self.send(from, () -> from.replication().onResponse(self, ofTerm, false, last));
            return;
        }
        entries.forEach(this::put);
        long reached = before + entries.size();
        sync(() -> self.send(from, () -> from.replication().onResponse(self, ofTerm, true, reached)));
        committed = Math.max(committed, Math.min(known, reached));
        applier.applySoon();
    }

    private void put(RaftEntry entry) {
        if (entry.index() <= committed && entry.index() > log().base() && log().termAt(entry.index()) != entry.term()) {
            throw new IllegalStateException("a committed entry would be replaced: " + entry.index());
        }
        log().put(entry);
    }

    private void install(RaftMember from, long ofTerm, Snapshot snapshot) {
        if (!self.acceptsLeader(from, ofTerm)) {
            return;
        }
        if (snapshot.index() > committed) {
            log().take(snapshot);
            committed = snapshot.index();
            applier.install(snapshot);
        }
        self.send(from, () -> from.replication().onResponse(self, ofTerm, true, snapshot.index()));
    }

    private void onResponse(RaftMember by, long ofTerm, boolean hasTaken, long last) {
        if (!self.isLeader() || self.term() != ofTerm || !isReplicatedTo(by)) {
            return;
        }
        respondedAt[by.id()] = loop.now();
        if (hasTaken) {
            matched[by.id()] = Math.max(matched[by.id()], last);
            next[by.id()] = matched[by.id()] + 1;
            commit();
        } else {
            next[by.id()] = Math.max(matched[by.id()], last) + 1;
            sent[by.id()] = next[by.id()] - 1;
        }
        if (self.isLeader() && sent[by.id()] < log().last()) {
            replicate(by);
        }
    }

    /** Commits the entries that a quorum has synced, if the last of them is of this term (section 3.6.2). */
    private void commit() {
        long quorumIndex = Arrays.stream(matched)
                .filter(index -> index > committed && self.isQuorum(member -> matched[member.id()] >= index))
                .max()
                .orElse(0);
        if (self.isLeader() && quorumIndex > committed && log().termAt(quorumIndex) == self.term()) {
            committed = quorumIndex;
            applier.applySoon();
            Configuration now = self.configuration();
            if (isConfigurationCommitted() && now.isJoint()) {
                configure(Configuration.of(now.voters().current(), now.observers()));
            } else if (isConfigurationCommitted() && !now.votes(self.address())) {
                self.follow(self.term(), null);
            }
        }
    }

    /**
     * Finds the read index, which a read has to wait for to see all that was committed before (section 6.4). The
     * production code counts the confirmations.
     *
     * @param asking the confirmation of this member, or of the follower that asks
     * @return completes once a quorum has confirmed that this member leads; with -1 at once if it does not
     */
    CompletableFuture<Long> readIndex(TermConfirmation asking) {
        Confirmations.Tally tally = self.guards().confirmations().open();
        if (tally == null || tally.index().term() != asking.term()) {
            return CompletableFuture.completedFuture(-1L);
        }
        CompletableFuture<Long> found = new CompletableFuture<>();
        Consumer<TermConfirmation> count = said -> {
            tally.add(said);
            if (tally.isQuorum()) {
                found.complete(tally.index().index());
            }
        };
        count.accept(asking);
        for (Address voter : found.isDone() ? List.<Address>of() : tally.voters()) {
            RaftMember other = self.at(voter);
            self.ask(other, () -> {
                TermConfirmation said = other.guards().confirmations().own();
                other.send(self, () -> count.accept(said));
            });
        }
        return found;
    }

    private RaftLog log() {
        return self.log();
    }
}
