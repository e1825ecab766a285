package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {32, 64, 124, 495, 4_096, 65_536})
    void when_allSharesAreUsed_then_theHeapHasRoomLeft(long heapMib) {
        MemoryBudget budget = MemoryBudget.ofHeap(heapMib * MIB);

        for (long lasting : List.of(budget.lastingBytes(), budget.lastingBytes() * 3 / 2, budget.maxLastingBytes())) {
            long sum = budget.raftLogBytes()
                    + 2 * budget.transferBytes(lasting)
                    + lasting
                    + budget.bufferBytes(lasting)
                    + budget.sortBytes(lasting)
                    + budget.resultBytes()
                    + budget.changeBytes()
                    + budget.valueCacheBytes() / 64;

            assertTrue(sum <= (heapMib - Math.min(32, heapMib / 3)) * MIB + 100, sum / MIB + " MiB"); // beside rounding
            assertTrue(budget.transferBytes(lasting) > budget.transferBytes() / 5);
        }
    }

    @Test
    void when_theHeapIsTheDefault_then_theDefaultLimitsHold() {
        MemoryBudget budget = new MemoryBudget(494 * MIB, 446 * MIB, 64 * MIB);

        assertEquals(Optional.empty(), budget.shortfall());

        assertTrue(budget.largestSortBytes() >= 64 * MIB);
        assertTrue(budget.valueCacheBytes() >= 64 * MIB);
    }

    @Test
    void when_theSettingNeedsALargerHeap_then_thatHeapIsNamed() {
        assertEquals(
                Optional.of(
                        "limits.max_inflight_bytes is 256 MiB, but a heap of 494 MiB allows only 64 MiB; for all of it, add -Xmx1920m to TRIVET_JAVA_OPTS"),
                new MemoryBudget(494 * MIB, 0, 256 * MIB).shortfall());
    }

    @Test
    void when_theRowCacheLeavesLittleDirectMemory_then_connectionsGetMostOfIt() {
        MemoryBudget budget = new MemoryBudget(512 * MIB, 24 * MIB, 64 * MIB);

        assertEquals(4 * MIB, budget.valueCacheBytes());
        assertEquals(3 * MIB, budget.keptPartBytes());
    }
}
