package io.trivet.server.cli.systemd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.service.ClusterService.Health;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code dist/check-deb} tries the same with a real systemd. */
class NotifierTest {
    private final List<String> sent = new ArrayList<>();
    private final Notifier notifier = new Notifier(sent::add);
    private String status = "starting";

    private void listen() {
        notifier.listens(() -> new Health(true, status), List.of(Runnable::run));
    }

    private String report(int times) {
        for (int i = 0; i < times; i++) {
            notifier.report();
        }
        return sent.get(sent.size() - 1);
    }

    @Test
    void when_theNodeIsUp_then_theStartEnds_andNotBefore() {
        notifier.report();
        listen();
        notifier.report();
        notifier.isUp();
        status = "ready";
        notifier.report();

        assertEquals(
                List.of("WATCHDOG=1\nSTATUS=starting", "READY=1\nSTATUS=starting", "READY=1\nWATCHDOG=1\nSTATUS=ready"),
                sent);
    }

    @Test
    void when_aNodeThatListensReadsItsDataForLong_then_theStartEnds() {
        listen();
        assertEquals("WATCHDOG=1\nSTATUS=starting", report(Notifier.MAX_START_INTERVALS - 1));
        assertEquals("READY=1\nWATCHDOG=1\nSTATUS=starting", report(1));
    }

    @Test
    void when_theNodeIsFrozen_then_theWatchdogGetsNothing() {
        notifier.listens(() -> new Health(true, "ready"), List.of(task -> {}));
        notifier.isUp();
        assertEquals("READY=1\nSTATUS=ready", report(2));
        assertEquals("READY=1\nSTATUS=frozen: an I/O thread does not respond", report(Notifier.MAX_SILENT_INTERVALS));
    }

    @Test
    void when_theStatusHasAPeersText_then_itStaysOneAssignmentOfOneMessage() {
        listen();
        status = "node2 says\nMAINPID=1\0";
        assertEquals("WATCHDOG=1\nSTATUS=node2 says MAINPID=1 ", report(1));
        status = "€".repeat(5000);
        assertTrue(report(1).getBytes(StandardCharsets.UTF_8).length < 4096);
    }

    @Test
    void when_theNodeExits_then_theCauseStays() {
        listen();
        notifier.exits("the disk has failed");
        notifier.exits("stopped");
        notifier.isUp();
        notifier.report();
        assertEquals(List.of("STATUS=the disk has failed"), sent);
    }

    @Test
    void when_theSocketIsAbstract_then_itsAddressBeginsWithZero() {
        assertArrayEquals(new byte[] {1, 0, 0, 'a', '@'}, NotifySocket.address("@a@"));
    }
}
