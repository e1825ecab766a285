package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import org.jspecify.annotations.Nullable;

/** What this node has to know to answer a pre-vote. The package {@code election} knows it. Thread-safe. */
public interface PreVoteRules {
    /** The leader that this node follows, null for none. */
    @Nullable PeerId leader();

    /**
     * Whether to grant another voter's pre-vote. May wait for JRaft's lock.
     *
     * @param granted JRaft's answer
     */
    boolean grants(RequestVoteRequest request, boolean granted);
}
