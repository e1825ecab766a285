package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.folder.Fence;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.PreVoteRules;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** JRaft grants every vote here, as it does for the address that it has voted for in a term. */
class VoteRequestProcessorTest implements PreVoteRules {
    private EntryId own = EntryId.NONE;

    @Test
    void when_aReplacedInstanceAsksInTheTermOfItsSuccessor_then_itGetsNoVote() {
        own = new EntryId(10, 2);
        assertTrue(votes(Fence.NONE, 10, 2));
        assertFalse(votes(Fence.NONE, 9, 2));
    }

    @Test
    void when_aCandidateLacksTheAdmissionOfANewcomer_then_itGetsNoVote() {
        assertTrue(votes(new Fence(10, 2), 10, 2));
        assertFalse(votes(new Fence(10, 2), 9, 2));
        assertFalse(votes(new Fence(10, 2), 11, 1));
        assertFalse(votes(new Fence(10, 0), 9, 2), "admitted by an earlier release");
    }

    private boolean votes(Fence fence, long lastIndex, long lastTerm) {
        RaftServerService jraft = (RaftServerService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftServerService.class},
                (proxy, method, arguments) -> RequestVoteResponse.newBuilder()
                        .setTerm(3)
                        .setGranted(true)
                        .build());
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId("n1:1")
                .setPeerId("n2:1")
                .setPreVote(false)
                .setTerm(3)
                .setLastLogIndex(lastIndex)
                .setLastLogTerm(lastTerm)
                .build();
        RaftGuards guards =
                new RaftGuards(any -> true, any -> true, any -> true, any -> true, any -> true, term -> false);
        return ((RequestVoteResponse) new VoteRequestProcessor(Runnable::run, this, guards, 0, fence)
                        .processRequest0(jraft, request, null))
                .getGranted();
    }

    @Override
    public @Nullable Address leader() {
        return null;
    }

    @Override
    public boolean grants(PreVote request, boolean granted) {
        return granted;
    }

    @Override
    public EntryId lastEntry() {
        return own;
    }
}
