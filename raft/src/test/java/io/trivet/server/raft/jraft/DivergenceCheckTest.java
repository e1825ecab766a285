package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.ByteString;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.peer.EntryChecksum;
import io.trivet.server.raft.peer.EntryChecksum.Of;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** This node is in term 3. Its log has the terms 1, 1, 2, 2, 3, and four entries are applied. */
class DivergenceCheckTest implements DivergenceCheck.Log {

    private static final long[] TERMS = {0, 1, 1, 2, 2, 3};
    private static final long OWN_WRITES = 77;

    private final List<String> found = new ArrayList<>();
    private final DivergenceCheck check =
            new DivergenceCheck(this, index -> found.add("conflict at " + index), () -> found.add("collision"));
    private long firstIndex = 1;
    private long committedIndex = 4;

    @Override
    public long committedIndex() {
        return committedIndex;
    }

    @Override
    public long appliedIndex() {
        return 4;
    }

    @Override
    public long currentTerm() {
        return 3;
    }

    @Override
    public long lastIndex() {
        return TERMS.length - 1;
    }

    @Override
    public long term(long index) {
        return index < firstIndex || index > lastIndex() ? 0 : TERMS[(int) index];
    }

    @Override
    public RaftEntry entry(long index) {
        return term(index) == 0
                ? null
                : new RaftEntry(new EntryId(index, term(index)), ByteBuffer.allocate(0), OWN_WRITES);
    }

    /** A probe, if it has no entries. */
    private static AppendEntriesRequest append(long leaderTerm, long prevIndex, long prevTerm, long... terms) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setTerm(leaderTerm)
                .setPrevLogIndex(prevIndex)
                .setPrevLogTerm(prevTerm)
                .setCommittedIndex(0)
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setData(ByteString.EMPTY);
        for (long term : terms) {
            request.addEntries(EntryMeta.newBuilder()
                    .setTerm(term)
                    .setType(EntryType.ENTRY_TYPE_DATA)
                    .setChecksum(OWN_WRITES));
        }
        return request.build();
    }

    private static InstallSnapshotRequest snapshot(long index, long term) {
        return InstallSnapshotRequest.newBuilder()
                .setTerm(4)
                .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(term))
                .buildPartial();
    }

    @Test
    void when_theLeaderHasAllThatIsApplied_then_itMayReplaceTheRest() {
        assertTrue(check.accepts(append(4, 5, 4)));
        assertTrue(check.accepts(append(4, 9, 4)));
        assertTrue(check.accepts(append(4, 0, 0, 1, 1, 2, 2, 4, 4)));
        assertTrue(check.accepts(new EntryChecksum(4, 2, OWN_WRITES).addTo(append(4, 4, 2), Of.PREVIOUS)));
        assertTrue(check.accepts(new EntryChecksum(5, 4, 1).addTo(append(4, 5, 4), Of.PREVIOUS)));
        assertTrue(check.accepts(snapshot(2, 1)) && check.accepts(snapshot(9, 4)));
        assertEquals(List.of(), found);
    }

    @Test
    void when_aDeposedLeaderHasOtherEntries_then_thatProvesNothing() {
        assertTrue(check.accepts(append(1, 2, 1, 1, 1)));
        assertEquals(List.of(), found);
    }

    @Test
    void when_theLeaderHasAnotherTermAtAnAppliedIndex_then_thisNodeHasDiverged() {
        assertFalse(check.accepts(append(4, 4, 4)));
        assertFalse(check.accepts(append(4, 2, 1, 4, 4)));
        assertFalse(check.accepts(append(4, 7, 1)), "a lower term behind it");
        assertFalse(check.accepts(snapshot(3, 4)));
        firstIndex = 4;
        assertFalse(check.accepts(append(4, 2, 4)), "a higher term before it");

        assertEquals(
                List.of("conflict at 4", "conflict at 3", "conflict at 4", "conflict at 3", "conflict at 2"), found);
    }

    @Test
    void when_anEntryCannotBeCompared_then_theAppliedTermFitsOnBothSides() {
        firstIndex = 4;
        assertTrue(check.accepts(append(4, 2, 2)) && check.accepts(append(4, 7, 2)));
        assertFalse(check.accepts(append(3, 4, 1)), "the applied entry itself, from a leader of this term");
    }

    /** JRaft refuses them if the entry before is wrong, and the leader then probes. */
    @Test
    void when_theLeaderOnlyAppends_then_nothingIsCompared() {
        assertTrue(check.accepts(append(4, 5, 1, 4)));
        assertFalse(
                check.accepts(new EntryChecksum(5, 3, 1).addTo(append(3, 5, 3, 3), Of.PREVIOUS)),
                "but its first message is");
    }

    @Test
    void when_theLogsHaveMatched_then_thatHoldsForTheTerm() {
        assertTrue(matchesAfter(append(4, 2, 1, 2, 2)));
        assertTrue(matchesAfter(append(4, 2, 1)));
    }

    @Test
    void when_aTermHadTwoLeaders_then_theirWritesTellThemApart() {
        AppendEntriesRequest.Builder resent = append(3, 4, 2, 3).toBuilder();
        resent.getEntriesBuilder(0).setChecksum(1);

        assertFalse(check.accepts(new EntryChecksum(5, 3, 1).addTo(append(3, 5, 3), Of.PREVIOUS)));
        assertFalse(check.accepts(resent.build()));

        assertEquals(List.of("collision", "collision"), found);
    }

    @Test
    void when_aLeaderOfAnEarlierTermHasCommittedOtherEntries_then_onlyANodeThatReturnsGivesWay() {
        AppendEntriesRequest probe = append(1, 2, 1);
        AppendEntriesRequest other = new EntryChecksum(7, 1, 1).addTo(probe, Of.COMMITTED);

        assertTrue(check.accepts(new EntryChecksum(2, 1, OWN_WRITES).addTo(probe, Of.COMMITTED)));
        assertFalse(check.accepts(other));
        assertTrue(check.accepts(append(3, 5, 3)));
        assertTrue(check.accepts(other));

        assertEquals(List.of("conflict at 4"), found);
    }

    private boolean matchesAfter(AppendEntriesRequest request) {
        check.accepts(request);
        return check.matchesLeaderOf(request.getTerm());
    }

    @Test
    void when_aLeaderHasNotNamedTheLastCommittedEntry_then_theLogsAreNotKnownToMatch() {
        assertFalse(check.matchesLeaderOf(3));
        assertFalse(matchesAfter(append(4, 2, 1)), "a probe before it");
        assertFalse(matchesAfter(append(4, 2, 1, 2)), "entries before it");
        assertFalse(matchesAfter(append(4, 9, 4)), "a probe after the log");
        assertFalse(matchesAfter(append(4, 0, 0).toBuilder().clearData().build()), "a heartbeat beside a snapshot");
        committedIndex = 5;
        assertFalse(matchesAfter(append(4, 4, 2, 4)), "another entry than the one that is about to be applied");
        assertEquals(List.of(), found);
    }

    @Test
    void when_aLeaderNamesThatEntryOrALaterOne_then_theLogsMatchInItsTerm() {
        assertTrue(matchesAfter(append(3, 5, 3).toBuilder().clearData().build()), "an idle leader's heartbeat");
        assertFalse(check.matchesLeaderOf(4));
        assertTrue(matchesAfter(append(4, 2, 1, 2, 2, 4)));
        firstIndex = 4;
        assertTrue(matchesAfter(append(5, 4, 2)), "the last entry of a snapshot");
    }

    @Test
    void when_aTermGetsASecondLeader_then_theFirstOnesProofIsVoid() {
        assertTrue(matchesAfter(append(3, 5, 3)));

        assertFalse(matchesAfter(new EntryChecksum(2, 1, OWN_WRITES).addTo(append(3, 2, 1), Of.PREVIOUS)));
        assertFalse(matchesAfter(new EntryChecksum(5, 3, 1).addTo(append(3, 5, 3), Of.PREVIOUS)));
    }
}
