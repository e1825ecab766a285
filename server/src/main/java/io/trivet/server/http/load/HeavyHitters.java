package io.trivet.server.http.load;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the most frequent items in a stream of any length, in bounded memory: the Space-Saving algorithm (Metwally,
 * Agrawal and El Abbadi, 2005). It has counters for a limited number of items. An item without one takes over the
 * smallest counter, whose count becomes the bound on the new item's error. So an item that accounts for more than one
 * in {@code capacity} occurrences has a counter.
 *
 * <p>Older occurrences count less and less. As in forward decay (Cormode, Shkapenyuk, Srivastava and Xu, 2009), no
 * count is reduced for that: the weight of new occurrences grows. Not thread-safe.
 */
final class HeavyHitters<T> {
    /** Weights are kept below e to this power. */
    private static final double MAX_EXPONENT = 100;

    private final int capacity;
    private final double decayNanos;
    private final Map<T, Counter> counters = new HashMap<>();

    /** When the weight was 1. */
    private long origin;

    private static final class Counter {
        private double count;
        private double error;

        /** The part of the count that certainly belongs to the item. */
        double certain() {
            return count - error;
        }
    }

    /** A lower bound on how often an item occurs per second. */
    record Rate<T>(T item, double perSecond) {}

    /**
     * @param capacity how many items have a counter
     * @param decay the time after which an occurrence counts 1/e, about a third
     * @param now the time from {@link Scheduler#nanoTime}
     */
    HeavyHitters(int capacity, Duration decay, long now) {
        this.capacity = capacity;
        this.decayNanos = decay.toNanos();
        this.origin = now;
    }

    /** Counts {@code times} occurrences of an item. */
    void add(T item, long times, long now) {
        if ((now - origin) / decayNanos > MAX_EXPONENT) {
            scale(now);
        }
        Counter counter = counters.get(item);
        if (counter == null) {
            counter = counters.size() < capacity ? new Counter() : takeSmallest();
            counters.put(item, counter);
        }
        counter.count += times * weight(now);
    }

    private double weight(long now) {
        return Math.exp((now - origin) / decayNanos);
    }

    private void scale(long now) {
        double weight = weight(now);
        counters.values().forEach(counter -> {
            counter.count /= weight;
            counter.error /= weight;
        });
        origin = now;
    }

    private Counter takeSmallest() {
        Map.Entry<T, Counter> smallest = counters.entrySet().stream()
                .min(Comparator.comparingDouble(entry -> entry.getValue().count))
                .orElseThrow();
        Counter counter = smallest.getValue();
        counters.remove(smallest.getKey());
        counter.error = counter.count;
        return counter;
    }

    /** The most frequent items, in descending order. */
    List<Rate<T>> top(int limit, long now) {
        double weightedSeconds = weight(now) * decayNanos / 1e9;
        return counters.entrySet().stream()
                .map(entry -> new Rate<>(entry.getKey(), entry.getValue().certain() / weightedSeconds))
                .sorted(Comparator.comparingDouble((Rate<T> rate) -> rate.perSecond())
                        .reversed())
                .limit(limit)
                .toList();
    }

    int size() {
        return counters.size();
    }
}
