package io.trivet.server.raft.peer;

import io.trivet.server.directory.NodeIdentity;
import io.trivet.statemachine.command.Level;

/**
 * A node that asks to be accepted as the member with its id.
 *
 * @param identity the identity of its data directory
 * @param level the {@link Level} that its version understands
 * @param rejoins whether it asks to replace an earlier instance of that member, if there is one
 */
public record Newcomer(NodeIdentity identity, int level, boolean rejoins) {}
