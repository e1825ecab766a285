package io.trivet.server.raft.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.Settings;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.Integrity.Check;
import io.trivet.server.raft.peer.Integrity.Verdict;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {
    private final ManualScheduler clock = new ManualScheduler();
    private Duration cost = Duration.ofMillis(1);
    private int level = Level.REPLICA_CHECKS;
    private int proposed;
    private long storeBytes;
    private long bytesPerSecond;
    private final CheckSchedule schedule =
            new CheckSchedule(clock, () -> cost, () -> storeBytes, (command, deadline) -> {
                proposed++;
                return new CompletableFuture<>();
            });

    private static MemberView member(long applied, long checked, String digest) {
        Check check = new Check(
                checked, false, checked > 0 && digest.isEmpty(), LoadingProgress.NONE, digest, false, Verdict.UNKNOWN);
        MemberStatus status = Statuses.follower(
                applied, "", LoadingProgress.NONE, Map.of(), "", Duration.ZERO, new Integrity(check, false, null));
        return new MemberView(Settings.member("a", "a:1", "a:2"), false, status, 0);
    }

    /** After how many seconds a check is proposed; negative for none within an hour. */
    private int secondsToCheck(MemberView... members) {
        int before = proposed;
        for (int second = 1; second <= 3600; second++) {
            clock.advance(Duration.ofSeconds(1));
            storeBytes += bytesPerSecond;
            schedule.update(new ClusterStatus("a", 1, 0, Level.NEWEST, List.of(members)));
            if (proposed > before) {
                return second;
            }
        }
        return -1;
    }

    @Test
    void when_nothingWasApplied_then_anIdleClusterStaysIdle() {
        assertEquals(-1, secondsToCheck(member(9, 9, "d"), member(9, 9, "d")));
    }

    @Test
    void when_clientsWrite_then_checksTakeAHundredthOfTheTime() {
        assertEquals(10, secondsToCheck(member(20, 9, "d"), member(20, 9, "d")));
        cost = Duration.ofSeconds(3);
        assertEquals(300, secondsToCheck(member(20, 9, "d"), member(20, 9, "d")));
    }

    @Test
    void when_theStoreFillsQuickly_then_checksWaitButAtMostTenMinutes() {
        bytesPerSecond = 20 << 20;
        assertEquals(601, secondsToCheck(member(20, 9, "d"), member(20, 9, "d")));
        assertEquals(1, secondsToCheck(member(20, 10, "d"), member(20, 0, "")));
        bytesPerSecond = 500 << 10;
        assertEquals(10, secondsToCheck(member(20, 11, "d"), member(20, 11, "d")));
    }

    @Test
    void when_aNewLeaderHasALargeStore_then_onlyItsGrowthDelaysTheNextCheck() {
        storeBytes = 1L << 30;
        assertEquals(10, secondsToCheck(member(20, 9, "d"), member(20, 9, "d")));
        storeBytes += 100 << 20;
        assertEquals(101, secondsToCheck(member(20, 9, "d"), member(20, 9, "d")));
        assertEquals(10, secondsToCheck(member(20, 10, "d"), member(20, 10, "d")));
    }

    @Test
    void when_aMemberHasStarted_then_aCheckFollowsOnceItHasPassedTheLast() {
        cost = Duration.ofHours(1);
        assertEquals(1, secondsToCheck(member(9, 9, "d"), member(9, 0, "")));
        assertEquals(-1, secondsToCheck(member(9, 9, "d"), member(5, 0, "")));
    }

    @Test
    void when_aMemberStillReads_then_noCheckBegins() {
        assertEquals(-1, secondsToCheck(member(20, 9, ""), member(20, 0, "")));
    }

    @Test
    void when_aNodeScrubs_then_twoPassesTakeSecondsForMegabytesAndHoursForTenGigabytes() {
        assertEquals(Duration.ofSeconds(10), Scrubber.pause(30 << 20, 30 << 20));
        long storeAndSnapshot = 20L << 30;
        assertTrue(Scrubber.pause(storeAndSnapshot, storeAndSnapshot)
                        .multipliedBy(2)
                        .toHours()
                < 24);
    }
}
