package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.trivet.server.folder.Fence;
import io.trivet.server.raft.node.EntryId;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** JRaft grants every vote here, as it does for the address that it has voted for in a term. */
class VoteRequestProcessorTest {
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
        return ((RequestVoteResponse) new VoteRequestProcessor(Runnable::run, new NoLeader(own), guards, 0, fence)
                        .processRequest0(jraft, request, null))
                .getGranted();
    }
}
