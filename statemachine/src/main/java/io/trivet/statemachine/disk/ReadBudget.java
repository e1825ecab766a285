package io.trivet.statemachine.disk;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a read of the store before it loads more records than its thread should spend time on. The caller then repeats it elsewhere. The budget
 * belongs to the thread, as it holds for whatever the read calls. Outside of {@link #within} there is none.
 */
public final class ReadBudget {
    private static final long NONE = -1;
    private static final ThreadLocal<ReadBudget> OF_THREAD = ThreadLocal.withInitial(ReadBudget::new);

    private long most = NONE;
    private long spent;

    /** A read has more than its budget. It has changed nothing. */
    public static final class ExceededException extends RuntimeException {

        private ExceededException() {
            super(null, null, false, false);
        }
    }

    private ReadBudget() {}

    /**
     * Runs a read. Calls must not be nested.
     *
     * @throws ExceededException when its records have more than so many bytes
     */
    public static <T extends @Nullable Object> T within(long bytes, Supplier<T> read) {
        ReadBudget budget = OF_THREAD.get();
        budget.most = bytes;
        budget.spent = 0;
        try {
            return read.get();
        } finally {
            budget.most = NONE;
        }
    }

    /** The thread is about to load so many bytes of a record. */
    public static void spend(long bytes) {
        ReadBudget budget = OF_THREAD.get();
        if (budget.most != NONE) {
            budget.spent += bytes;
            if (budget.spent > budget.most) {
                throw new ExceededException();
            }
        }
    }
}
