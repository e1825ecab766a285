package io.trivet.testing;

import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** How many tests of a run have passed, failed or been skipped. Safe for use by many threads. */
final class TestCounts {
    final AtomicLong passed = new AtomicLong();
    final AtomicLong failed = new AtomicLong();
    final AtomicLong skipped = new AtomicLong();

    private final long start = System.nanoTime();

    boolean isEmpty() {
        return passed.get() + failed.get() + skipped.get() == 0;
    }

    /** A summary, such as {@code 3 failed, 1,609 passed, 2 skipped, in 83 s}. */
    @Override
    public String toString() {
        long seconds = (System.nanoTime() - start) / 1_000_000_000;
        return unlessZero(failed, "failed, ") + count(passed, "passed, ") + unlessZero(skipped, "skipped, ") + "in "
                + seconds + " s";
    }

    private static String unlessZero(AtomicLong tests, String result) {
        return tests.get() == 0 ? "" : count(tests, result);
    }

    private static String count(AtomicLong tests, String result) {
        return String.format(Locale.ROOT, "%,d %s", tests.get(), result);
    }
}
