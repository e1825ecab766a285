package io.trivet.server.raft.election;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This node as a voter of its Raft group. May wait for JRaft's lock. */
interface Voter {
    PeerId self();

    /** The leader that this node follows, or itself; null for none. */
    @Nullable PeerId leader();

    /** Whether a leader has sent something since the connection from the last one was closed. Never waits. */
    boolean hearsLeader();

    /** Whether the leader was sending a snapshot: then the voters known here may be outdated. Never waits. */
    boolean receivesSnapshot();

    /** The term that this node is in. Never waits. */
    long term();

    /**
     * The last entry of this node's log, or of its snapshot if the log is empty; with index 0 if there is neither, and null
     * while it is not synced yet.
     */
    @Nullable LogId lastEntry();

    ConfigurationEntry voters();

    /** Whether there is a connection to another voter; if not, begins to open one. */
    boolean connect(PeerId other);

    /**
     * Asks another voter whether it would vote for this node in the term after this one.
     *
     * @param answer receives the answer, if there is one, on any thread
     */
    void ask(PeerId other, long term, LogId last, Consumer<RequestVoteResponse> answer);

    /** Begins an election if this node is still a follower in that term. */
    void elect(long term);

    /**
     * Enters the later term that another voter is in, if this node is still a follower in the term in which it asked.
     *
     * @param answer has that later term
     */
    void enterTermOf(PeerId other, long term, RequestVoteResponse answer);
}
