package io.trivet.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Waits for what has to become true. */
public final class Eventually {
    private static final long LIMIT_SECONDS = 60;

    private Eventually() {}

    /** What a test asks again and again. */
    @FunctionalInterface
    public interface Check {
        boolean holds() throws Exception;
    }

    public static void holds(Check check) throws Exception {
        long end = System.nanoTime() + LIMIT_SECONDS * 1_000_000_000L;
        while (!check.holds()) {
            assertTrue(System.nanoTime() < end, "not within " + LIMIT_SECONDS + " s");
            Thread.sleep(10);
        }
    }
}
