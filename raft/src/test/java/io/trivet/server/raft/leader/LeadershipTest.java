package io.trivet.server.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.peer.TestMembers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipTest {

    @Test
    void when_aNodeBecomesLeader_then_itTellsForHowLongNobodyLed() {
        List<Long> leaderless = new ArrayList<>();
        ManualScheduler clock = new ManualScheduler();
        Leadership leadership =
                new Leadership(clock, "n1", peer -> "n2", TestMembers.leaderHeardNow(clock), leaderless::add);
        leadership.started(1);
        assertEquals(List.of(), leaderless, "there was no leader before");
        clock.advance(Duration.ofSeconds(2));
        leadership.stopped(Leadership.End.LOSS, "another leads");
        leadership.following(new Address("127.0.0.1", 1), 2);
        leadership.leaderGone(new Address("127.0.0.1", 1), 2, "it hears nothing from it");
        clock.advance(Duration.ofSeconds(1));
        leadership.started(3);
        assertEquals(List.of(Duration.ofSeconds(1).toNanos()), leaderless, "it led itself since it heard that leader");
    }
}
