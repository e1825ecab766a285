/**
 * Turns the surviving members into a cluster of their own, when the quorum is lost.
 *
 * <ol>
 *   <li>The node that an operator asks ({@code TakeoverCoordinator}) runs a {@code SurvivorPoll} of all members, and
 *       {@code TakeoverPlan} plans a new cluster incarnation from it, or refuses.
 *   <li>The member with the newest log writes the incarnation into its data directory ({@code IncarnationSwitch}). That is the
 *       decision.
 *   <li>It notifies the others. A member that misses this finds it out by asking, and so does one that is left out: see
 *       the package {@code belonging}.
 *   <li>Each member restarts its parts. {@code LogFork} appends the new cluster's first entries on the member with the newest log.
 *   <li>Raft does the rest: only that member can be elected, and it sends the others what they lack.
 * </ol>
 */
@NullMarked
package io.trivet.server.raft.takeover;

import org.jspecify.annotations.NullMarked;
