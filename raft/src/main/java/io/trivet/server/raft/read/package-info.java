/**
 * Linearizable reads: when a read may be answered. A read takes this way:
 *
 * <ol>
 *   <li>{@code Reads} takes it, and {@code ReadBarrier} has it wait with others for the next round.
 *   <li>{@code ReadRound} looks which node leads. A follower asks the leader for the read index: {@code FollowerRound}.
 *   <li>The leader takes the read index, for itself ({@code LeaderRound}) or for a follower ({@code ReadIndexes}).
 *   <li>{@code QuorumRound} asks other voters until {@code Confirmations} has counted a quorum.
 *   <li>{@code AppliedWaiters} waits until the store has the read index. Then {@code ReadBarrier} lets the reads go on.
 * </ol>
 *
 * <p>{@code FreshnessProbe} begins rounds when no client reads.
 */
@NullMarked
package io.trivet.server.raft.read;

import org.jspecify.annotations.NullMarked;
