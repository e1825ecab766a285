/**
 * Linearizable reads: when a read may be served. The read path:
 *
 * <ol>
 *   <li>{@code Reads} receives it, and {@code ReadBarrier} queues it for the next round, which
 *       begins when {@code Pace} allows it.
 *   <li>{@code ReadRound} checks which node leads. A follower asks the leader for the read index:
 *       {@code FollowerRound}.
 *   <li>The leader takes the read index, for itself ({@code LeaderRound}) or for a follower ({@code ReadIndexes}).
 *   <li>{@code QuorumRound} asks other voters until {@code Confirmations} has counted a quorum.
 *   <li>{@code AppliedWaiters} waits until the store has applied the read index. Then {@code ReadBarrier} releases the
 *       reads.
 * </ol>
 *
 * <p>{@code FreshnessProbe} runs rounds while no client reads.
 */
@NullMarked
package io.trivet.server.raft.read;

import org.jspecify.annotations.NullMarked;
