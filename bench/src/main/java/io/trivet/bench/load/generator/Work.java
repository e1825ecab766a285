package io.trivet.bench.load.generator;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Provides the next call. Used only by the event loop thread. */
public interface Work {

    /** The next call, for whichever client asks; null when there are no more. */
    @Nullable Task next();

    /** Sends a call that is due. An implementation may delay it, for backpressure. */
    default void admit(Runnable send) {
        send.run();
    }

    /** Is notified of each acknowledged write, and of the {@link System#nanoTime} at which it was sent. */
    default void acknowledged(long revision, long sentAt) {}

    /** The maximum number of records in a list. */
    int PAGE = 100;

    /** One call to make, about one key or about several at once. */
    record Task(Kind kind, int... keys) {}

    /** Returns endless calls on random keys. */
    static Work random(Mix mix, int keys, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return () -> {
            Kind kind = mix.kind(random.nextInt(100));
            int key = random.nextInt(keys);
            return switch (kind) {
                case GET, SET, CAS, COUNT, RENEW -> new Task(kind, key);
                case TXN -> new Task(kind, key, (key + keys / 2) % keys);
                case LIST -> new Task(kind, range(key % Math.max(1, keys - PAGE + 1), Math.min(PAGE, keys)));
            };
        };
    }

    /** Returns the numbers of consecutive keys. */
    static int[] range(int first, int length) {
        return IntStream.range(first, first + length).toArray();
    }

    /** Returns endless lists of all keys. */
    static Work lists(int keys) {
        Task all = new Task(Kind.LIST, range(0, keys));
        return () -> all;
    }

    /** Returns endless calls on one key after the other; the first key follows the last. */
    static Work inOrder(Kind kind, int first, int keys) {
        int[] next = {first};
        return () -> new Task(kind, next[0]++ % keys);
    }

    /** Returns the calls of this work and of another in alternation. */
    default Work alternatingWith(Work other) {
        int[] made = {0};
        return () -> made[0]++ % 2 == 0 ? next() : other.next();
    }

    /** Returns this work, limited to a number of calls. */
    default Work limit(int calls) {
        int[] made = {0};
        return () -> made[0]++ < calls ? next() : null;
    }

    /** Returns sets of every key, in batches of {@code atOnce}. */
    static Work fill(int keys, int atOnce) {
        int[] next = {0};
        return () -> {
            int first = next[0];
            next[0] = Math.min(keys, first + atOnce);
            return first < keys ? new Task(Kind.SET, range(first, next[0] - first)) : null;
        };
    }
}
