package io.trivet.server.raft.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Statuses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node a leads, and measures member b. */
class TimeBehindTest {
    private final ManualScheduler clock = new ManualScheduler();
    private final Leadership leadership =
            new Leadership(clock, "a", peer -> null, new LeaderConnection(clock), ignored -> {});
    private long committed = 100;
    private boolean knowsLeader = true;
    private final TimeBehind behind =
            new TimeBehind(clock, "a", leadership, () -> committed, () -> knowsLeader, Duration.ofSeconds(5));

    TimeBehindTest() {
        leadership.started(1);
        answer(committed, Map.of());
    }

    @Test
    void when_aMemberKeepsUp_then_itIsBehindByTheDelayOfItsLink() {
        for (int i = 0; i < 10; i++) {
            pass(0);
            assertEquals(0, millis("b"), "between two answers");
            answer(committed, Map.of());
        }
        pass(500);
        answer(committed - 21, Map.of());
        assertEquals(20, millis("b"));
    }

    @Test
    void when_aMemberAppliesNothing_then_itIsBehindSinceTheFirstEntryThatItLacks() {
        run(3600, 0, 100);
        assertEquals(0, millis("b"));
        run(10, 1, 100);
        assertEquals(9_500, millis("b"));
        run(3600, 1, 100);
        assertEquals(3_609_500, millis("b"), 3_609_500 / 16.0);
    }

    @Test
    void when_aMemberIsSilent_then_itsFigureGrows_alsoWithoutWrites() {
        run(2, 1, 100);
        clock.advance(Duration.ofSeconds(60));
        behind.statusReceived("b", MemberStatus.UNREACHABLE);
        assertEquals(61_500, millis("b"));
        answer(committed, Map.of());
        assertEquals(0, millis("b"));
        behind.retain(List.of("a"));
        assertEquals(Map.of(), behind.known());
    }

    @Test
    void when_aMemberLacksEntriesOfAnEarlierTerm_then_onlyItKnowsTheirAge() {
        run(2, 1, 100);
        leadership.stopped(Leadership.End.LOSS, "another leads");
        answer(committed, Map.of());
        assertEquals(Map.of(), behind.known());
        leadership.started(2);
        answer(100, Map.of("b", Duration.ofHours(1)));
        assertEquals(3_600_000, millis("b"));
        answer(100, Map.of());
        assertNull(behind.known().get("b"));
    }

    @Test
    void when_theOwnConfirmationIsOverdueOrThereIsNoLeader_then_itsAgeCounts() {
        assertNull(behind.known().get("a"));
        behind.start(() -> Duration.ofMillis(5_100));
        assertEquals(0, millis("a"));
        knowsLeader = false;
        assertEquals(5_100, millis("a"));
        knowsLeader = true;
        behind.start(() -> Duration.ofSeconds(7));
        assertEquals(7_000, millis("a"));
    }

    private void run(int seconds, int entriesPerAnswer, long applied) {
        for (int i = 0; i < 2 * seconds; i++) {
            pass(entriesPerAnswer);
            answer(applied, Map.of());
        }
    }

    private void pass(int entries) {
        clock.advance(Duration.ofMillis(500));
        committed += entries;
    }

    private void answer(long applied, Map<String, Duration> own) {
        behind.statusReceived(
                "b", Statuses.follower(applied, "", LoadingProgress.NONE, own, "", Duration.ZERO, Statuses.INTACT));
    }

    private long millis(String member) {
        return behind.known().get(member).toMillis();
    }
}
