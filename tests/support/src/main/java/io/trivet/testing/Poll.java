package io.trivet.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Waits for a condition, with a deadline. */
public final class Poll {

    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration USUAL_LIMIT = Duration.ofMinutes(2);

    private Poll() {}

    /** A condition that is checked repeatedly. An exception aborts the wait. */
    @FunctionalInterface
    public interface Check<E extends Exception> {
        boolean holds() throws E;
    }

    /** Waits until the condition holds, with a timeout that is ample even for a busy machine. */
    public static <E extends Exception> void until(Check<E> condition) throws E {
        until("the condition holds", condition);
    }

    /** Waits until the condition holds, with the default timeout. {@code what} describes the condition in the error. */
    public static <E extends Exception> void until(String what, Check<E> condition) throws E {
        until(what, USUAL_LIMIT, condition);
    }

    /**
     * Waits until the condition holds.
     *
     * @param what the condition in words, for the error
     * @throws IllegalStateException when it does not hold within {@code limit}
     */
    public static <E extends Exception> void until(String what, Duration limit, Check<E> condition) throws E {
        long start = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new IllegalStateException("not within " + limit.toMillis() + " ms: " + what);
            }
            pause(INTERVAL);
        }
    }

    /**
     * Waits until there is a value and returns it.
     *
     * @param what the condition in words, for the error
     * @throws IllegalStateException when there is none within {@code limit}
     */
    public static <T> T untilPresent(String what, Duration limit, Supplier<Optional<T>> value) {
        List<T> found = new ArrayList<>();
        until(what, limit, () -> value.get().map(found::add).isPresent());
        return found.get(0);
    }

    /** Waits for a while, to space out attempts. */
    public static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }
}
