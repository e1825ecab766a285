package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import org.jspecify.annotations.Nullable;

/** What this node has to know to respond to a pre-vote. Implemented in the package {@code election}. Thread-safe. */
public interface PreVoteRules {
    /** The leader that this node follows, null for none. */
    @Nullable Address leader();

    /** See {@link RaftLog#lastSynced}. */
    EntryId lastEntry();

    /**
     * Whether to grant another voter's pre-vote. May wait for JRaft's lock.
     *
     * @param granted JRaft's decision
     */
    boolean grants(PreVote request, boolean granted);
}
