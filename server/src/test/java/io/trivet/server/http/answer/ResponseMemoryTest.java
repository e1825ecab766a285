package io.trivet.server.http.answer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.http.answer.ResponseMemory.Account;
import io.trivet.server.http.answer.ResponseMemory.Share;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private static final int MIB = 1 << 20;

    private final ResponseMemory memory = new ResponseMemory(new ManualScheduler(), 16 * MIB);
    private final List<String> granted = new ArrayList<>();

    @Test
    void when_oneConnectionAsksForAll_then_itLeavesHalf() {
        Account greedy = memory.new Account();
        for (int i = 0; i < 1_000; i++) {
            await(greedy, 32 << 10, "greedy");
        }

        assertEquals(8 * MIB, memory.used());
        assertFalse(memory.isShort());
        assertTrue(memory.new Account().hasRoom(MIB, true));
    }

    @Test
    void when_largeResponsesWait_then_shorterOnesPass_andLargeOnesDoNot() {
        memory.new Account().take(10 * MIB, false);
        Share waiting = await(memory.new Account(), 3 * MIB, "large");

        assertTrue(memory.isShort());
        assertTrue(memory.new Account().hasRoom(200_000, false));
        assertFalse(memory.new Account().hasRoom(MIB, false));
        waiting.giveBack();
        assertTrue(memory.new Account().hasRoom(MIB, false));
        assertEquals(List.of(), granted);
    }

    @Test
    void when_connectionsWait_then_theyTakeTurns_evenAboveTheLimit() {
        Account many = memory.new Account();
        List<Share> shares = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            shares.add(await(many, 20 * MIB, "many"));
        }
        shares.add(await(memory.new Account(), 20 * MIB, "one"));

        for (int i = 0; i < shares.size(); i++) {
            assertEquals(20 * MIB, memory.used());
            shares.stream().filter(Share::isHeld).findFirst().orElseThrow().giveBack();
        }

        assertEquals(List.of("many", "many", "one", "many", "many"), granted);
        assertEquals(0, memory.used());
    }

    private Share await(Account account, int bytes, String name) {
        return account.await(bytes, false, () -> granted.add(name));
    }
}
