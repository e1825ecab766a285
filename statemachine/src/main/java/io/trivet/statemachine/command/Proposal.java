package io.trivet.statemachine.command;

import java.util.List;

/**
 * What one log entry carries: writes, applied in their order, and the clocks of the node that proposed them. Time enters
 * the store only this way.
 *
 * @param wallMillis the proposer's wall clock, milliseconds since the epoch, at least 0
 * @param clusterMillis the cluster's time, by which records and leases expire; 0 in entries that need none
 * @param stalledSince the cluster's time of an earlier entry that the leader could not commit in time; 0 for none
 * @param writes one, or several that all {@link Command#sharesEntry share} an entry
 */
public record Proposal(long wallMillis, long clusterMillis, long stalledSince, List<Write> writes) {

    /** A proposal that reports no stall. */
    public Proposal(long wallMillis, long clusterMillis, List<Write> writes) {
        this(wallMillis, clusterMillis, 0, writes);
    }

    /** A proposal without the cluster's time. */
    public Proposal(long wallMillis, List<Write> writes) {
        this(wallMillis, 0, writes);
    }

    /** A proposal of one command without a token, an idempotency key or a lock. */
    public Proposal(long wallMillis, Command command) {
        this(wallMillis, List.of(new Write(command)));
    }
}
