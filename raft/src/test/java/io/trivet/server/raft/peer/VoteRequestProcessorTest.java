package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.PreVoteRules;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What this node adds to JRaft's decision. JRaft is in term 3. */
class VoteRequestProcessorTest implements PreVoteRules {

    private EntryId own = EntryId.NONE;
    private Fence fence = Fence.NONE;
    private long firstTerm;
    private boolean jraftGrants = true;
    private boolean guardAllows = true;
    private boolean electionAllows = true;
    private @Nullable Address leader;

    /** JRaft repeats a vote for an address without a look at the log. */
    @Test
    void when_aReplacedInstanceAsksInTheTermOfItsSuccessor_then_itGetsNoVote() {
        own = new EntryId(10, 2);
        assertTrue(votes(10, 2));
        assertFalse(votes(9, 2));
    }

    @Test
    void when_aCandidateLacksTheAdmissionOfANewcomer_then_itGetsNoVote() {
        fence = new Fence(10, 2);
        assertTrue(votes(10, 2));
        assertFalse(votes(9, 2));
        assertFalse(votes(11, 1));

        fence = new Fence(10, 0);
        assertFalse(votes(9, 2), "admitted by an earlier release");
    }

    @Test
    void when_aCandidateLacksTheConfigurationOfATakeover_then_itGetsNoVote() {
        assertTrue(votes(0, 0), "a new cluster has no entry");

        firstTerm = 1;
        assertFalse(votes(10, 1));
        assertTrue(votes(10, 2));
    }

    @Test
    void when_jraftOrAGuardRefuses_then_thereIsNoVote() {
        guardAllows = false;
        assertFalse(votes(10, 2));

        guardAllows = true;
        jraftGrants = false;
        assertFalse(votes(10, 2));
    }

    @Test
    void when_jraftRefusesAPreVote_then_aNodeWithoutALeaderGrantsItToALogThatHasAllOfItsOwn() {
        jraftGrants = false;
        assertFalse(grants(true, 3, 10, 2), "this node has no log");

        own = new EntryId(1, 2);
        assertTrue(grants(true, 3, 1, 2));
        assertFalse(grants(true, 2, 1, 2));
        assertFalse(grants(true, 3, 5, 1));

        leader = Address.parse("leader:1");
        assertFalse(grants(true, 3, 1, 2));
        jraftGrants = true;
        assertTrue(grants(true, 3, 1, 2));
        electionAllows = false;
        assertFalse(grants(true, 3, 1, 2));
    }

    @Test
    void when_jraftFails_then_theCandidateGetsItsError() {
        assertEquals(ErrorResponse.getDefaultInstance(), process(ErrorResponse.getDefaultInstance(), false, 3, 10, 2));
    }

    private boolean votes(long lastIndex, long lastTerm) {
        return grants(false, 3, lastIndex, lastTerm);
    }

    private boolean grants(boolean isPreVote, long term, long lastIndex, long lastTerm) {
        Message decided = RequestVoteResponse.newBuilder()
                .setTerm(3)
                .setGranted(jraftGrants)
                .build();
        return ((RequestVoteResponse) process(decided, isPreVote, term, lastIndex, lastTerm)).getGranted();
    }

    private Message process(Message decided, boolean isPreVote, long term, long lastIndex, long lastTerm) {
        RaftServerService jraft = (RaftServerService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftServerService.class},
                (proxy, method, arguments) -> decided);
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId("n1:1")
                .setPeerId("n2:1")
                .setPreVote(isPreVote)
                .setTerm(term)
                .setLastLogIndex(lastIndex)
                .setLastLogTerm(lastTerm)
                .build();
        RaftGuards guards =
                new RaftGuards(any -> true, any -> true, any -> true, any -> guardAllows, any -> true, any -> false);
        return new VoteRequestProcessor(Runnable::run, this, guards, firstTerm, fence)
                .processRequest0(jraft, request, null);
    }

    @Override
    public @Nullable Address leader() {
        return leader;
    }

    @Override
    public boolean grants(PreVote request, boolean granted) {
        return granted && electionAllows;
    }

    @Override
    public EntryId lastEntry() {
        return own;
    }
}
