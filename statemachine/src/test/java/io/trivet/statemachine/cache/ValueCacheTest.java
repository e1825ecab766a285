package io.trivet.statemachine.cache;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.cache.ValueCache.Generation;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValueCacheTest {
    private static ValueRef ref(int number) {
        return new ValueRef(1 + number / 3, number % 3, 1_024 + number * 37 % 5_000);
    }

    private static byte[] value(int number) {
        byte[] value = new byte[ref(number).length()];
        Arrays.fill(value, (byte) number);
        value[number % value.length]++;
        return value;
    }

    @Test
    void when_moreIsPutThanFits_then_theLastValuesStay() {
        Generation cache = new ValueCache(1 << 20).renew();
        for (int i = 0; i < 2_000; i++) {
            cache.put(ref(i), value(i));
            assertArrayEquals(value(i), cache.get(ref(i)));
        }
        int[] found =
                IntStream.range(0, 2_000).filter(i -> cache.get(ref(i)) != null).toArray();
        long bytes = IntStream.of(found).map(i -> ref(i).length()).sum();
        assertTrue(bytes > 1_000_000 && bytes <= 1 << 20, bytes + " bytes");
        assertEquals(2_000 - found.length, found[0]);
        IntStream.of(found).forEach(i -> assertArrayEquals(value(i), cache.get(ref(i))));
    }

    /** Direct memory may have a far higher limit than the heap. */
    @Test
    void when_aValueIsTooLong_then_itDisplacesNothing() {
        Generation cache = new ValueCache(64 << 10).renew();
        cache.put(ref(0), value(0));
        ValueRef large = new ValueRef(9, 0, 64_500);
        cache.put(large, new byte[large.length()]);
        assertNull(cache.get(large));
        assertArrayEquals(value(0), cache.get(ref(0)));

        Generation none = new ValueCache(0).renew();
        none.put(ref(0), value(0));
        assertNull(none.get(ref(0)));
    }

    @Test
    void when_aGenerationBegins_then_itSharesNothingWithTheLast() {
        Generation old = new ValueCache(64 << 10).renew();
        old.put(ref(0), value(0));
        Generation next = old.next();
        old.put(ref(1), value(1));
        next.put(ref(2), value(2));
        assertNull(next.get(ref(0)));
        assertNull(next.get(ref(1)));
        assertNull(old.get(ref(2)));
        assertArrayEquals(value(2), next.get(ref(2)));
    }

    /** Readers ask for the values that are overwritten next. */
    @Test
    void when_theRingWrapsDuringReads_then_noReaderGetsAMixture() throws Exception {
        Generation cache = new ValueCache(64 << 10).renew();
        List<byte[]> values =
                IntStream.range(0, 256).mapToObj(ValueCacheTest::value).toList();
        AtomicInteger written = new AtomicInteger(256);
        Callable<Integer> work = () -> {
            int hits = 0;
            for (int i = 0; i < 30_000; i++) {
                int next = written.incrementAndGet();
                cache.put(ref(next % 256), values.get(next % 256));
                int old = (next - 10 - i % 16) % 256;
                byte[] found = cache.get(ref(old));
                if (found != null) {
                    assertTrue(Arrays.equals(values.get(old), found));
                    hits++;
                }
            }
            return hits;
        };
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            int hits = 0;
            for (Future<Integer> done : threads.invokeAll(List.of(work, work, work))) {
                hits += done.get();
            }
            assertTrue(hits > 0);
        } finally {
            threads.shutdownNow();
        }
    }
}
