package io.trivet.simulation.raft;

import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.engine.SimulatedThread;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes a member's committed entries and changes of leader to its replica, on one thread. */
final class Applier {
    private final RaftMember self;
    private final Random random;

    /** The terms of the entries that any member has applied, by their indexes. */
    private final Map<Long, Long> appliedTerms;

    private @Nullable SimulatedThread thread;
    private @Nullable Replica replica;
    private long firstOfTerm;
    private long applied;

    /** @param other the applier of any other member; null for the first member */
    Applier(RaftMember self, Random random, @Nullable Applier other) {
        this.self = self;
        this.random = random;
        this.appliedTerms = other == null ? new HashMap<>() : other.appliedTerms;
    }

    void start(SimulatedScheduler process, Replica of, long storeApplied) {
        thread = process.thread("raft-apply");
        replica = of;
        applied = Math.max(storeApplied, log().base());
    }

    long applied() {
        return applied;
    }

    /** The replica leads once it has applied this entry. */
    void leadFrom(long index) {
        firstOfTerm = index;
    }

    void execute(Consumer<Replica> task) {
        Replica of = Objects.requireNonNull(replica);
        Objects.requireNonNull(thread).execute(() -> task.accept(of));
    }

    void install(Snapshot snapshot) {
        execute(of -> {
            if (snapshot.index() > applied) {
                of.install(snapshot);
                applied = snapshot.index();
            }
            applySoon();
        });
    }

    void applySoon() {
        if (applied < self.replication().applicable()) {
            execute(this::apply);
        }
    }

    private void apply(Replica of) {
        long reach = self.replication().applicable();
        if (applied >= reach || applied < log().base()) { // a snapshot comes first
            return;
        }
        long end = applied + 1 + random.nextInt((int) (reach - applied));
        List<RaftEntry> entries = log().range(applied + 1, end);
        entries.forEach(this::requireSameEverywhere);
        applied = end;
        self.noteApplied(end);
        of.apply(entries);
        boolean hasBegun =
                entries.stream().anyMatch(entry -> entry.term() == self.term() && entry.index() == firstOfTerm);
        if (hasBegun && self.isLeader()) {
            of.leads(self.term());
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

    private RaftLog log() {
        return self.log();
    }
}
