package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.raft.peer.LeaderConnection.Inbound;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderConnectionTest {
    private static final AppendEntriesRequest HEARTBEAT = AppendEntriesRequest.getDefaultInstance();
    private static final AppendEntriesRequest ENTRIES = AppendEntriesRequest.newBuilder()
            .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
            .buildPartial();

    private final ManualScheduler clock = new ManualScheduler();
    private final LeaderConnection leader = new LeaderConnection(clock);
    private final Inbound first = new Inbound();
    private final Inbound second = new Inbound();
    private int lost;

    {
        leader.onLost(() -> lost++);
    }

    @Test
    void when_theLeadersConnectionIsClosed_then_itIsLostUntilALeaderIsHeard() {
        leader.received(first, HEARTBEAT);
        assertFalse(leader.isLost());
        leader.closed(first);
        assertTrue(leader.isLost());
        assertEquals(1, lost);
        leader.received(second, HEARTBEAT);
        assertFalse(leader.isLost());
    }

    /** Other members have connections too, and a leader replaces its own if that is silent. */
    @Test
    void when_anotherConnectionIsClosed_then_nothingIsLost() {
        leader.received(first, HEARTBEAT);
        leader.received(second, PingRequest.getDefaultInstance());
        leader.closed(second);
        Inbound third = new Inbound();
        leader.received(third, HEARTBEAT);
        leader.closed(first);
        assertFalse(leader.isLost());
        assertEquals(0, lost);
    }

    @Test
    void when_theLeaderOfAnotherGroupSends_then_itIsNoContact() {
        leader.admitted("own");
        leader.received(first, HEARTBEAT.toBuilder().setGroupId("own").buildPartial());
        leader.received(second, HEARTBEAT.toBuilder().setGroupId("other").buildPartial());
        leader.received(
                second, InstallSnapshotRequest.newBuilder().setGroupId("other").buildPartial());
        leader.closed(first);
        assertTrue(leader.isLost());
        assertFalse(leader.receivesSnapshot());
    }

    /** One thread may read the last messages while another finds that it cannot answer. */
    @Test
    void when_messagesAreReadAfterTheEnd_then_itIsLostAgain() {
        leader.received(first, HEARTBEAT);
        leader.closed(first);
        leader.received(first, ENTRIES);
        assertTrue(leader.isLost());
        assertEquals(2, lost);
    }

    @Test
    void when_aLongMessageIsArriving_then_itCountsAsContactIfItIsTheLeaders() {
        leader.received(first, HEARTBEAT);
        long heartbeatAt = clock.nanoTime();
        clock.advance(Duration.ofSeconds(1));
        leader.receiving(second);
        assertEquals(heartbeatAt, leader.lastContactAt());
        leader.receiving(first);
        assertEquals(clock.nanoTime(), leader.lastContactAt());
    }

    @Test
    void when_aSnapshotIsSent_then_itIsKnownUntilEntriesFollow() {
        leader.received(first, InstallSnapshotRequest.getDefaultInstance());
        leader.received(first, HEARTBEAT);
        assertTrue(leader.receivesSnapshot());
        leader.received(first, ENTRIES);
        assertFalse(leader.receivesSnapshot());
    }
}
