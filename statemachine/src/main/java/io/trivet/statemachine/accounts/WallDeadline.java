package io.trivet.statemachine.accounts;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;

/**
 * When a token's TTL runs out by the wall clock. Nodes refuse the token from then on, as the cluster's time stands still while
 * no member runs, and goes back with a restore. It decides nothing in the store: the token's row stays until it has expired
 * by the cluster's time.
 *
 * @param millis since the epoch
 * @param isStored false for a token from before {@link Level#WALL_DEADLINES}. Each replica then has its own estimate, in
 *     memory, until the leader stores one with {@link Command.StoreWallDeadlines}
 */
public record WallDeadline(long millis, boolean isStored) {}
