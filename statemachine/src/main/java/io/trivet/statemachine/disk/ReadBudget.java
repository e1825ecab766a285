package io.trivet.statemachine.disk;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a read of the store before it loads more records than its thread should spend time on. The caller then retries
 * it elsewhere. The budget is thread-local, as it applies to everything that the read calls. Outside {@link #within}
 * there is no limit.
 */
public final class ReadBudget {
    private static final long NONE = -1;
    private static final ThreadLocal<ReadBudget> OF_THREAD = ThreadLocal.withInitial(ReadBudget::new);

    private long limit = NONE;
    private long spent;

    /** A read has exceeded its budget. It has changed nothing. */
    public static final class ExceededException extends RuntimeException {

        private ExceededException() {
            super(null, null, false, false);
        }
    }

    private ReadBudget() {}

    /**
     * Runs a read. Calls must not be nested.
     *
     * @throws ExceededException when its records exceed {@code bytes}
     */
    public static <T extends @Nullable Object> T within(long bytes, Supplier<T> read) {
        ReadBudget budget = OF_THREAD.get();
        budget.limit = bytes;
        budget.spent = 0;
        try {
            return read.get();
        } finally {
            budget.limit = NONE;
        }
    }

    /** Charges the thread's budget for the bytes of a record that it is about to load. */
    public static void spend(long bytes) {
        ReadBudget budget = OF_THREAD.get();
        if (budget.limit != NONE) {
            budget.spent += bytes;
            if (budget.spent > budget.limit) {
                throw new ExceededException();
            }
        }
    }
}
