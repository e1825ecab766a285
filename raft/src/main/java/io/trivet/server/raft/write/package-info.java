/**
 * The write path: how a write reaches the log, and how its outcome returns.
 *
 * <ol>
 *   <li>{@code ClusterLog} adds the write to {@link WriteQueue}, which puts it into a batch when {@link SendWindow} allows
 *       it.
 *   <li>{@link RaftSender} appends the batch if this node leads and {@link SpaceGate} lets it pass. Otherwise it sends
 *       the batch to the leader, where {@code PeerService} adds it to that node's queue.
 *   <li>JRaft replicates the entry until a quorum has synced it, each member to its {@code JRaftLogStorage}.
 *   <li>{@code LogApplier} applies the entry to the {@code Store}, on every member.
 *   <li>On the leader, {@code PendingProposal} brings the outcomes back to the queue, which completes the write.
 * </ol>
 */
@NullMarked
package io.trivet.server.raft.write;

import org.jspecify.annotations.NullMarked;
