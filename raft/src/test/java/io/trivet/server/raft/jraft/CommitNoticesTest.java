package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitNoticesTest {
    private static final long TERM = 3;
    private static final Address FAST = new Address("127.0.0.1", 2);
    private static final Address SLOW = new Address("127.0.0.1", 3);

    private final CommitNotices notices = new CommitNotices();
    private final List<AppendEntriesRequest> sent = new ArrayList<>();

    @Test
    void when_theLastEntryIsCommitted_then_eachMemberIsToldOnce_asSoonAsItHasAcknowledgedIt() {
        acknowledge(FAST, 5, 2, TERM);
        acknowledge(SLOW, 5, 2);
        assertEquals(List.of(), sent);

        notices.committed(new EntryId(7, TERM));
        assertEquals(List.of(heartbeat(FAST, 7)), sent);

        acknowledge(SLOW, 6, TERM);
        notices.committed(new EntryId(7, TERM));
        assertEquals(List.of(heartbeat(FAST, 7), heartbeat(SLOW, 7)), sent);
    }

    @Test
    void when_aMemberHasAcknowledgedMoreThanIsCommitted_then_itIsSentEachCommit() {
        acknowledge(FAST, 5, TERM, TERM);
        notices.committed(new EntryId(6, TERM));
        assertEquals(List.of(heartbeat(FAST, 6)), sent);
        notices.committed(new EntryId(7, TERM));
        assertEquals(List.of(heartbeat(FAST, 6), heartbeat(FAST, 7)), sent);
    }

    @Test
    void when_anEarlierCommitIsReportedLate_then_aSlowMemberIsStillTold() {
        notices.committed(new EntryId(7, TERM));
        notices.committed(new EntryId(6, TERM));
        acknowledge(SLOW, 6, TERM);
        assertEquals(List.of(heartbeat(SLOW, 7)), sent);
    }

    @Test
    void when_aSlowMemberAcknowledgesLessThanIsCommitted_then_itIsToldOfThat() {
        notices.committed(new EntryId(8, TERM));
        acknowledge(SLOW, 6, TERM);

        assertEquals(List.of(heartbeat(SLOW, 7)), sent);
    }

    /** The member would apply the entry that was replaced. */
    @Test
    void when_anotherTermsEntryIsCommittedAtThatIndex_then_nothingIsSent() {
        acknowledge(FAST, 5, TERM);
        notices.committed(new EntryId(6, TERM + 2));
        acknowledge(SLOW, 5, TERM);
        assertEquals(List.of(), sent);
    }

    /** @param terms of the entries after {@code previous} */
    private void acknowledge(Address member, long previous, long... terms) {
        AppendEntriesRequest.Builder entries = message(member, previous, 2).setCommittedIndex(previous);
        for (long term : terms) {
            entries.addEntries(EntryMeta.newBuilder().setTerm(term).setType(EntryType.ENTRY_TYPE_DATA));
        }
        notices.acknowledged(member, entries.build(), sent::add);
    }

    private static AppendEntriesRequest heartbeat(Address member, long committed) {
        return message(member, committed, TERM).setCommittedIndex(committed).build();
    }

    private static AppendEntriesRequest.Builder message(Address member, long previous, long previousTerm) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("127.0.0.1:1")
                .setPeerId(member.toString())
                .setTerm(TERM)
                .setPrevLogIndex(previous)
                .setPrevLogTerm(previousTerm);
    }
}
