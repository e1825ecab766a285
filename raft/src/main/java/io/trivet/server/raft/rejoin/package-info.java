/**
 * Replaces a member that has lost its data directory, with {@code cluster.rejoin}. These are the steps of {@code member replace}. Each is in the
 * log, so any leader can finish them, and none happens without a quorum.
 *
 * <ol>
 *   <li>The empty node, a <i>newcomer</i>, asks to join. It refuses all messages of Raft.
 *   <li>The leader finds it at the member's address, and receives nothing from the earlier instance: {@link io.trivet.server.raft.rejoin.Rejoins}.
 *   <li>One entry removes that instance, and keeps the member without one: {@code MemberChanges.vacate}.
 *   <li>The leader removes the vote of that address: {@code VoterReconciler}.
 *   <li>A later entry makes the newcomer the member's instance: {@code MemberChanges.join}.
 *   <li>The newcomer stores its {@link io.trivet.server.directory.Fence}, catches up, and gets the vote.
 * </ol>
 */
@NullMarked
package io.trivet.server.raft.rejoin;

import org.jspecify.annotations.NullMarked;
