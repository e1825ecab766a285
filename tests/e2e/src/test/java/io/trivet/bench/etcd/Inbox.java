package io.trivet.bench.etcd;

import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** What has come on a stream and was not asked for yet. Safe for use by several threads. */
final class Inbox {

    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final List<Item> items = new ArrayList<>();

    /** Adds what one watch has told. */
    synchronized void add(long watch, Map<String, String> fields) {
        items.add(new Item(watch, fields));
    }

    /** Waits for so many items and takes them, ordered by watch; takes fewer if no more come. */
    Map<String, String> receive(int count) {
        try {
            Poll.until(count + " items", PATIENCE, () -> size() >= count);
        } catch (IllegalStateException e) {
            // The comparison shows what is missing.
        }
        return take(count);
    }

    /** Waits until a watch has told so much, or the stream has ended. */
    void await(long watch, int count) {
        Poll.until("an answer of watch " + watch, PATIENCE, () -> has(watch, count) || has(WatchStream.ENDED, 1));
    }

    /** Takes all that is accepted, and forgets the rest. */
    synchronized Map<String, String> takeAll(Predicate<Map<String, String>> accepted) {
        items.removeIf(item -> !accepted.test(item.fields));
        return take(items.size());
    }

    private synchronized int size() {
        return items.size();
    }

    private synchronized boolean has(long watch, int count) {
        return items.stream().filter(item -> item.watch == watch).count() >= count;
    }

    private synchronized Map<String, String> take(int count) {
        List<Item> first = items.subList(0, Math.min(count, items.size()));
        List<Item> taken = new ArrayList<>(first);
        first.clear();
        taken.sort(Comparator.comparingLong(Item::watch));
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < taken.size(); i++) {
            String item = "[" + i + "].";
            taken.get(i).fields.forEach((name, value) -> fields.put(item + name, value));
        }
        return fields;
    }

    private record Item(long watch, Map<String, String> fields) {}
}
