package io.trivet.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.http.connection.TransferMemory.Share;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferMemoryTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final TransferMemory memory = new TransferMemory(scheduler, 100);
    private final List<String> cutOff = new ArrayList<>();

    @Test
    void when_othersNeedTheMemory_then_theOldestTransferIsCutOff_butNotSoon() {
        Share hung = take(70, "hung");
        assertNotNull(hung);
        assertNotNull(take(30, "slow"));
        assertNull(take(30, "quick"));
        assertEquals(List.of(), cutOff);
        passPatience();
        assertNotNull(take(30, "quick"));
        assertEquals(List.of("hung"), cutOff);
        assertFalse(hung.settle(70), "it comes too late");
        hung.giveBack();
        assertNotNull(take(40, "later"), "it was given back once");
        assertNotNull(take(1, "last"));
        assertEquals(List.of("hung", "slow"), cutOff);
    }

    @Test
    void when_theClientHasDoneItsPart_then_theTransferIsNotCutOff() {
        Share done = take(100, "done");
        passPatience();
        assertTrue(done.settle(100));
        assertNull(take(1, "next"));
        assertEquals(List.of(), cutOff);
        done.giveBack();
        assertNotNull(take(1, "next"));
    }

    @Test
    void when_aTransferWasSmallerThanExpected_then_othersGetTheRest() {
        Share small = take(100, "of unknown length");
        assertTrue(small.settle(10));
        assertNotNull(take(90, "next"));
        assertNull(take(1, "too much"));
        small.giveBack();
        assertNotNull(take(10, "last"));
    }

    @Test
    void when_aTransferGrows_then_itTakesMore_unlessOthersHaveIt() {
        Share growing = take(0, "growing");
        assertTrue(growing.grow(60));
        Share other = take(40, "other");
        assertFalse(growing.grow(61));
        other.giveBack();
        assertTrue(growing.grow(100));
        assertTrue(growing.grow(200), "it is alone");
        assertNull(take(1, "next"));
        assertTrue(growing.settle(50));
        assertNotNull(take(50, "next"));
        assertNull(take(1, "too much"));
    }

    @Test
    void when_aSlowTransferGrows_then_itMayBeCutOffForThat() {
        Share growing = take(60, "growing");
        assertNotNull(take(40, "other"));
        passPatience();
        assertFalse(growing.grow(70));
        assertEquals(List.of("growing"), cutOff);
        assertNotNull(take(60, "next"));
    }

    @Test
    void when_aTransferIsLargerThanTheLimit_then_itHasItsTurnAlone() {
        Share large = take(1_000, "large");
        assertNull(take(1, "small"));
        large.giveBack();
        assertNotNull(take(1, "small"));
    }

    @Test
    void when_longTransfersFillTheirPart_then_shortOnesPass_andOnlyOneThatHasStoppedIsCutOff() {
        TransferMemory large = new TransferMemory(scheduler, 8 << 20);
        Share moving = large.tryTake(4 << 20, () -> cutOff.add("moving"));
        assertNotNull(large.tryTake(0, () -> cutOff.add("empty")));
        assertNotNull(large.tryTake(3 << 20, () -> cutOff.add("stopped")));
        scheduler.advance(Duration.ofSeconds(9));
        moving.progressed(128 << 10);

        assertNull(large.tryTake(100_000, () -> {}));
        assertNotNull(large.tryTake(6_000, () -> {}));
        scheduler.advance(Duration.ofSeconds(9));
        assertNotNull(large.tryTake(100_000, () -> {}));
        assertEquals(List.of("stopped"), cutOff);
    }

    @Test
    void when_aFirmTransferStandsStill_then_onlyAShortOneCutsItOff() {
        TransferMemory large = new TransferMemory(scheduler, 8 << 20);
        assertNotNull(large.tryTakeFirmly(8 << 20, () -> cutOff.add("firm")));
        scheduler.advance(Duration.ofSeconds(20));

        assertNull(large.tryTake(100_000, () -> {}));
        assertNotNull(large.tryTake(6_000, () -> {}));
        assertEquals(List.of("firm"), cutOff);
    }

    private Share take(long bytes, String name) {
        return memory.tryTake(bytes, () -> cutOff.add(name));
    }

    private void passPatience() {
        scheduler.advance(TransferMemory.PATIENCE.plusMillis(1));
    }
}
