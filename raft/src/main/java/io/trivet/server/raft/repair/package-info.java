/**
 * Repairs a node's data directory before the node takes part in Raft. Decision 0031 says why that is safe.
 *
 * <ol>
 *   <li>Corruption is recorded in the directory, and the node restarts. {@link Inspection} finds some at each start,
 *       {@link PositionExchange} finds that the node has lost writes, and the package {@code check} finds the rest.
 *   <li>{@link SalvagedData} is what can still be read. The other members report what they have ({@link Donor}).
 *   <li>{@link RepairPlan} decides at which entry the new log must end, and which term the node is in.
 *   <li>{@link Rebuild} builds a new {@code raft} directory beside the old one: a snapshot, and the log after it
 *       ({@link LogCopy}).
 *   <li>The new directory takes the place of the old one. The store is moved aside too, and the node recreates it as it
 *       starts.
 * </ol>
 */
@NullMarked
package io.trivet.server.raft.repair;

import org.jspecify.annotations.NullMarked;
