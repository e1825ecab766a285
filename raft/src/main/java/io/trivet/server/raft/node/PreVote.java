package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;

/**
 * Asks whether a voter would vote for a candidate, and promises nothing (Ongaro's dissertation, 9.6).
 *
 * @param term the term of the election, one above the candidate's own
 * @param last the last entry of the candidate's log
 */
public record PreVote(Address candidate, long term, EntryId last) {
    /** @param term the voter's own term */
    public record Response(long term, boolean isGranted) {}
}
