package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.statemachine.command.KeyRange;
import org.junit.jupiter.api.Test;

class PageCountsTest {
    @Test
    void when_aRangeWasNotCounted_then_theNearestBeforeItIsFound_ofItsRevisionAndItsEnd() {
        PageCounts counts = new PageCounts();
        counts.put(range('d', 'x'), 7, 20);
        counts.put(range('b', 'x'), 7, 22);
        counts.put(range('k', 'x'), 7, 13);
        counts.put(range('e', 'x'), 8, 1);
        counts.put(range('e', 'y'), 7, 2);
        assertEquals(22, counts.find(range('b', 'x'), 7).count());
        assertEquals(20, counts.find(range('f', 'x'), 7).count());
        assertNull(counts.find(range('a', 'x'), 7));
        assertNull(counts.find(range('z', 'x'), 7), "it begins behind its end");
    }

    @Test
    void when_boundsAreLong_then_theOldestCountsMakeRoom() {
        PageCounts counts = new PageCounts();
        KeyRange range = new KeyRange(new byte[PageCounts.MAX_BYTES / 2], null);
        for (long revision = 1; revision <= 3; revision++) {
            counts.put(range, revision, 9);
        }
        assertNull(counts.find(range, 1));
        assertEquals(9, counts.find(range, 2).count());
    }

    private static KeyRange range(char start, char end) {
        return new KeyRange(new byte[] {(byte) start}, new byte[] {(byte) end});
    }
}
