package io.trivet.server.raft.peer;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.PreVoteRules;
import org.jspecify.annotations.Nullable;

/** The rules of a node that follows no leader, and leaves pre-votes to JRaft. */
record NoLeader(EntryId lastEntry) implements PreVoteRules {
    @Override
    public @Nullable Address leader() {
        return null;
    }

    @Override
    public boolean grants(PreVote request, boolean granted) {
        return granted;
    }
}
