package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.outcome.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A node whose state a test sets. Each call that changes something fails, unless the test overrides it. */
public class PlayedNode implements RaftNode, RaftLog {
    private final Address self;
    public volatile @Nullable Address leader;
    public volatile boolean leads;
    public volatile boolean isLocked;
    public volatile boolean hasStopped;
    public volatile long applied;
    public volatile long lastIndex;
    public volatile List<Address> voting = List.of();
    public volatile List<Address> votingBefore = List.of();
    public volatile List<Address> observing = List.of();

    public PlayedNode(Address self) {
        this.self = self;
    }

    @Override
    public Address self() {
        return self;
    }

    @Override
    public boolean isLeader() {
        return leads;
    }

    @Override
    public void tryRead(Consumer<@Nullable State> reader) {
        if (!isLocked) {
            reader.accept(hasStopped ? null : new State(leader, applied, applied));
        }
    }

    @Override
    public RaftLog log() {
        return this;
    }

    @Override
    public Voters voters() {
        return new Voters(voting, votingBefore);
    }

    @Override
    public Voters votersAt(long index) {
        return voters();
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public Set<Address> configured(boolean observers) {
        if (!leads) {
            throw FailureException.noLeader("this node does not lead");
        }
        return new HashSet<>(observers ? observing : voting);
    }

    @Override
    public long commitIndex() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void raiseCommitIndex(long index) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onApplied(LongConsumer listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<List<Outcome>> append(byte[] proposal) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> addVoter(Address member, int margin, long term) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean cancelCatchUp(Address member) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> removeVoter(Address member) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> addObserver(Address member) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> removeObserver(Address member) {
        throw new UnsupportedOperationException();
    }

    @Override
    public @Nullable TransferRefusal transferLeadership(@Nullable Address to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Boolean> requestElection(Address voter, long term) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isConnected(Address member) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long firstIndex() {
        throw new UnsupportedOperationException();
    }

    @Override
    public EntryId last() {
        throw new UnsupportedOperationException();
    }

    @Override
    public EntryId lastSynced() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long term(long index) {
        throw new UnsupportedOperationException();
    }

    @Override
    public @Nullable RaftEntry entry(long index) {
        throw new UnsupportedOperationException();
    }
}
