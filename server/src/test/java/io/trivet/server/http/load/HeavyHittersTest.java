package io.trivet.server.http.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.http.load.HeavyHitters.Rate;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HeavyHittersTest {
    private static final int CAPACITY = 128;
    private static final long SECOND = 1_000_000_000;

    /** Far from 0, as {@link System#nanoTime} can be. */
    private static final long BEGIN = Long.MAX_VALUE - 10 * SECOND;

    private final HeavyHitters<Integer> items = new HeavyHitters<>(CAPACITY, Duration.ofMinutes(1), BEGIN);

    /** Five items make half of the occurrences; the others are ten times as many as there are counters. */
    @Test
    @Tag("gate")
    void when_thereAreTenTimesAsManyItemsAsCounters_then_theTopIsRight() {
        long seed = Long.getLong("trivet.seed", System.nanoTime());
        Random random = new Random(seed);
        int perSecond = 1000;
        long now = BEGIN;
        for (int second = 0; second < 300; second++) {
            for (int i = 0; i < perSecond; i++) {
                now += SECOND / perSecond;
                boolean isHeavy = random.nextBoolean();
                // -1 has 150 occurrences a second, -2 has 125, and so on to 50 of -5
                int share = random.nextInt(20);
                int heavy = share < 6 ? -1 : share < 11 ? -2 : share < 15 ? -3 : share < 18 ? -4 : -5;
                items.add(isHeavy ? heavy : random.nextInt(10 * CAPACITY), 1, now);
                assertTrue(items.size() <= CAPACITY);
            }
        }
        List<Rate<Integer>> top = items.top(5, now);
        assertEquals(List.of(-1, -2, -3, -4, -5), top.stream().map(Rate::item).toList(), "seed " + seed);
        for (int i = 0; i < 5; i++) {
            assertEquals(150 - 25 * i, top.get(i).perSecond(), 15, "seed " + seed);
        }
    }

    @Test
    void when_anItemNoLongerOccurs_then_itFadesWithinMinutes() {
        long now = BEGIN;
        for (int second = 0; second < 600; second++, now += SECOND) {
            items.add(second < 300 ? 1 : 2, 100, now);
        }
        assertEquals(2, items.top(1, now).get(0).item());
        assertEquals(100, items.top(1, now).get(0).perSecond(), 2);
        assertEquals(0.7, items.top(2, now).get(1).perSecond(), 0.1); // 100 / e^5
    }

    @Test
    void when_nothingOccursForYears_then_countingGoesOn() {
        items.add(1, 1_000_000, BEGIN);
        long later = BEGIN + Duration.ofDays(3650).toNanos();
        assertEquals(0, items.top(1, later).get(0).perSecond());
        items.add(2, 60, later);
        assertEquals(new Rate<>(2, 1.0), items.top(1, later).get(0));
    }
}
