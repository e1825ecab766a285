/**
 * Finds out whether this node still belongs to its cluster. No member sends anything to a node that was removed, or that a takeover has left
 * out, so the node has to ask. {@link io.trivet.server.raft.belonging.BelongingPoll} collects the members' reports, and
 * {@link io.trivet.server.raft.belonging.BelongingRules} decides from them, for a node that starts, runs or repairs itself.
 */
@NullMarked
package io.trivet.server.raft.belonging;

import org.jspecify.annotations.NullMarked;
