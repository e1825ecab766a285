package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in its Raft group. Thread-safe.
 *
 * <p>Raft has one lock, which it also holds while it writes its vote, and while it connects to a silent member. A method that <i>locks</i>
 * may thus wait for seconds, and must not be called on an I/O thread.
 */
public interface RaftNode extends Reconfigurable {
    /**
     * @param leader null when none is known
     * @param appliedIndex counts Raft's own entries too
     * @param committedIndex as the apply thread knows it, so it may lag
     */
    record State(@Nullable Address leader, long appliedIndex, long committedIndex) {}

    /** @param isBusy whether the voters are changing, or another transfer runs */
    record TransferRefusal(boolean isBusy, String reason) {}

    boolean isLeader();

    /**
     * Calls the reader with the lock held, or not at all if another thread holds the lock. The state is null once the
     * node has failed or stops.
     */
    void tryRead(Consumer<@Nullable State> reader);

    RaftLog log();

    @Override
    default long lastIndex() {
        return log().lastIndex();
    }

    // Progress

    /**
     * The commit index. It does not lag: a leader raises it before a follower, or its own state machine, can learn of
     * it.
     */
    long commitIndex();

    /**
     * Raises a follower's commit index, as a message from its leader would. Does nothing if the index is already as high, if this node
     * leads by now, or if the apply thread's queue is full.
     *
     * @param index of a committed entry that this node's log has
     */
    void raiseCommitIndex(long index);

    /** The applied index. It counts Raft's own entries too, which a state machine does not see. */
    long appliedIndex();

    /** @param index of a committed entry, from {@link #appliedIndex} on; or any index beyond the log, for its last configuration */
    Voters votersAt(long index);

    /**
     * @param listener receives the applied index on the apply thread after each batch of entries, but not after a
     *     snapshot
     */
    void onApplied(LongConsumer listener);

    // Operations of a leader

    /** Completes with the outcomes once the store has applied the entry. Fails at once if the queue is full. */
    CompletableFuture<List<Outcome>> append(byte[] proposal);

    /**
     * Starts a leadership transfer, whose result is not reported. Locks.
     *
     * @param to null for the voter with the longest log
     * @return null when it has begun
     */
    @Nullable TransferRefusal transferLeadership(@Nullable Address to);

    /** Asks another voter to start an election, and completes with whether it has. */
    CompletableFuture<Boolean> requestElection(Address voter, long term);

    boolean isConnected(Address member);
}
