package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This node as a voter of its Raft group. May wait for JRaft's lock. */
public interface Voter {
    Address self();

    /** The leader that this node follows, or itself; null for none. */
    @Nullable Address leader();

    /** Whether a leader has sent something since the connection from the last one was closed or timed out. Never waits. */
    boolean hasLeaderContact();

    /** Whether the leader was sending a snapshot: then the voters known here may be outdated. Never waits. */
    boolean receivesSnapshot();

    /** The term that this node is in. Never waits. */
    long term();

    /**
     * The last entry of this node's log, or of its snapshot if the log is empty; with index 0 if there is neither, and null
     * while it is not synced yet, or if the node has stopped.
     */
    @Nullable EntryId lastEntry();

    Voters voters();

    /**
     * Lets this node ask for votes although its log ends with its removal, unless it has applied that. The remaining voters may lack the
     * entry. They then need this node's vote, which it refuses to a shorter log (Ongaro's dissertation, 4.2.2).
     */
    void campaignWhileLeaving();

    /** Whether there is a connection to another voter; if not, begins to open one. */
    boolean connect(Address other);

    /**
     * Asks another voter whether it would vote for this node in the term after this one.
     *
     * @param onResponse receives the response, if there is one, on any thread
     */
    void ask(Address other, long term, EntryId last, Consumer<PreVote.Response> onResponse);

    /** Stops following the leader of a term, until its next message. Does nothing if this node is no follower in that term. */
    void forgetLeader(long term);

    /** Begins an election if this node is still a follower in that term. */
    void elect(long term);

    /**
     * Enters the later term that another voter is in, if this node is still a follower in the term in which it asked.
     */
    void enterTermOf(Address other, long term, long later);
}
