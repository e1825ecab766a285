package io.trivet.torture.multikey;

import io.trivet.torture.client.ReadOptions;
import java.util.List;
import java.util.Map;

/**
 * A call that got a response.
 *
 * @param revision the revision that a write created, or that the response reflects
 * @param start when it was first sent, by {@link System#nanoTime()}
 * @param end when the response arrived; a write is retried until then
 */
public record Call(int process, String node, Action action, long revision, long start, long end) {

    /** What a client requested, and what the response said. */
    public sealed interface Action {

        /** Whether the call created a revision. */
        default boolean hasChanged() {
            return true;
        }
    }

    /**
     * Puts records if others are as they were read, and counts itself in {@link Keys#COUNTER}.
     *
     * @param compared the keys with the revisions that they must have; 0 for none
     * @param succeeded whether they had them
     * @param count what the counter is afterwards; 0 when it did not succeed
     */
    public record Transaction(Map<String, Long> compared, Map<String, String> puts, boolean succeeded, long count)
            implements Action {

        @Override
        public boolean hasChanged() {
            return succeeded;
        }

        @Override
        public String toString() {
            return "transaction: if " + compared + " put " + puts + ": "
                    + (succeeded ? "succeeded as number " + count : "did not succeed");
        }
    }

    /** Puts a record that no list shows. */
    public record Put(String key, String value) implements Action {

        @Override
        public String toString() {
            return "put of \"" + value + "\" to " + key;
        }
    }

    /** Puts a record at a new key. */
    public record Append(String prefix, String value) implements Action {

        @Override
        public String toString() {
            return "append of \"" + value + "\" to " + prefix;
        }
    }

    /** Deletes the first records of a prefix. */
    public record Delete(String prefix, int limit, int deleted) implements Action {

        @Override
        public boolean hasChanged() {
            return deleted > 0;
        }

        @Override
        public String toString() {
            return "delete of the first " + limit + " of " + prefix + ": " + deleted + " deleted";
        }
    }

    /**
     * All records of a prefix.
     *
     * @param pages how many it took, or {@link #STREAM}
     */
    public record Listing(String prefix, ReadOptions options, int pages, List<Item> items) implements Action {

        /** The number of pages if the records came as lines of one response. */
        static final int STREAM = 0;

        @Override
        public boolean hasChanged() {
            return false;
        }

        @Override
        public String toString() {
            String scope = options.stale() ? "local " : options.revision() > 0 ? "past " : "";
            return scope + "list of " + (prefix.isEmpty() ? "everything" : prefix) + ": " + items.size() + " records "
                    + (pages == STREAM ? "as a stream" : "in " + pages + " pages");
        }
    }

    /**
     * A write that already has a response, sent again with the same idempotency key.
     *
     * @param first the write and its first response
     * @param again what the second response said
     */
    public record Repeat(Call first, Action again) implements Action {

        @Override
        public boolean hasChanged() {
            return false;
        }

        @Override
        public String toString() {
            return "the same again, answered as: " + again;
        }
    }

    /** Whether the response must reflect everything that was acknowledged before the call was sent. */
    boolean isLinearizable() {
        if (action instanceof Listing list) {
            return !list.options().stale() && list.options().revision() == 0;
        }
        return !(action instanceof Repeat);
    }

    @Override
    public String toString() {
        return "process " + process + " through " + node + ", revision " + revision + ", " + action;
    }
}
