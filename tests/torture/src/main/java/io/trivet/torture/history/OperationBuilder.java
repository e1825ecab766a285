package io.trivet.torture.history;

import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link Operation}; see there for the meaning of the fields. Fields that are not set are unknown, and so is
 * the outcome until the operation has ended. Used by one thread.
 */
public final class OperationBuilder {

    private final int process;
    private final String node;
    private final String key;
    private final Kind op;
    private final long start;

    private @Nullable String value;
    private @Nullable String from;
    private @Nullable String to;
    private @Nullable Boolean found;
    private @Nullable Boolean succeeded;
    private long revision;
    private long storeRevision;
    private long atRevision;
    private long minRevision;
    private boolean stale;
    private Outcome outcome = Outcome.UNKNOWN;
    private long end = Operation.NEVER;

    OperationBuilder(int process, String node, String key, Kind op, long start) {
        this.process = process;
        this.node = node;
        this.key = key;
        this.op = op;
        this.start = start;
    }

    /** The value that was written or read. */
    public OperationBuilder value(@Nullable String text) {
        value = text;
        return this;
    }

    /** The expected and the new value of a compare-and-set; null for nothing. */
    public OperationBuilder exchange(@Nullable String expected, @Nullable String next) {
        from = expected;
        to = next;
        return this;
    }

    /** Whether the key was found. */
    public OperationBuilder found(@Nullable Boolean there) {
        found = there;
        return this;
    }

    /** Records that a read has found the key, with its value; null if the response does not show the value. */
    public OperationBuilder shows(@Nullable String text) {
        return found(true).value(text);
    }

    /** A read has not found the key. */
    public OperationBuilder showsNothing() {
        return found(false).value(null);
    }

    /** Whether a compare-and-set took effect. */
    public OperationBuilder succeeded(@Nullable Boolean effect) {
        succeeded = effect;
        return this;
    }

    /** The revision of the record, and that of the store. */
    public OperationBuilder revisions(long record, long store) {
        revision = record;
        storeRevision = store;
        return this;
    }

    /**
     * The state that is read.
     *
     * @param local whether it may lag behind
     * @param past the requested revision; 0 for the present
     * @param oldest the oldest revision that is accepted; 0 for any
     */
    public OperationBuilder scope(boolean local, long past, long oldest) {
        stale = local;
        atRevision = past;
        minRevision = oldest;
        return this;
    }

    /** The outcome, and when the operation ended; that time is ignored for an unknown outcome. */
    public OperationBuilder ended(Outcome how, long now) {
        outcome = how;
        end = how == Outcome.UNKNOWN ? Operation.NEVER : now;
        return this;
    }

    /** The operation with the current values. */
    public Operation build() {
        return new Operation(
                process,
                node,
                key,
                op,
                value,
                from,
                to,
                found,
                succeeded,
                revision,
                storeRevision,
                atRevision,
                minRevision,
                stale,
                outcome,
                start,
                end);
    }
}
