package io.trivet.server.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.raft.peer.TestMembers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipTest {
    @Test
    void when_jraftSaysWhyALeaderIsLost_then_theLogSaysItInOurWords() {
        assertEquals("it stops", reason(RaftError.ESHUTDOWN, "Raft node is going to quit."));
        assertEquals(
                "another member asks for an election",
                reason(RaftError.EHIGHERTERMRESPONSE, "Raft node receives higher term RequestVoteRequest."));
        assertEquals(
                "it hears nothing from it",
                reason(RaftError.ERAFTTIMEDOUT, "Lost connection from leader 127.0.0.1:7001."));
        assertEquals(
                "it was asked to take over",
                reason(
                        RaftError.ERAFTTIMEDOUT,
                        "A follower's leader_id is reset to NULL as it begins to request_vote."));
        assertEquals(
                "it does not reach a majority", reason(RaftError.ERAFTTIMEDOUT, "Majority of the group dies: 2/3"));
    }

    @Test
    void when_aNodeBecomesLeader_then_itTellsForHowLongNobodyLed() {
        List<Long> leaderless = new ArrayList<>();
        ManualScheduler clock = new ManualScheduler();
        Leadership leadership =
                new Leadership(clock, "n1", peer -> "n2", TestMembers.leaderHeardNow(clock), leaderless::add);
        leadership.started(1);
        assertEquals(List.of(), leaderless, "there was no leader before");
        clock.advance(Duration.ofSeconds(2));
        leadership.stopped(new Status(RaftError.EHIGHERTERMREQUEST, "another leads"));
        leadership.following(new PeerId("127.0.0.1", 1), 2);
        leadership.leaderGone(new PeerId("127.0.0.1", 1), 2, new Status(RaftError.ERAFTTIMEDOUT, "Lost"));
        clock.advance(Duration.ofSeconds(1));
        leadership.started(3);
        assertEquals(List.of(Duration.ofSeconds(1).toNanos()), leaderless, "it led itself since it heard that leader");
    }

    private static String reason(RaftError error, String message) {
        return Leadership.reason(new Status(error, "%s", message));
    }
}
