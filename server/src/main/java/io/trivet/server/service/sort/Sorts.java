package io.trivet.server.service.sort;

import io.trivet.server.config.Quota;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.list.FilteredRecords;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.ListResult.Found;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Sorts ranges by something other than the key, within the node's memory for that. Only the keys are kept afterwards, so a slow client holds
 * little. Thread-safe.
 */
public final class Sorts {
    /** What a key takes in a list beside its bytes. */
    private static final int KEY_BYTES = 24;

    private final Quota memory;

    /** Large sorts take turns, or each could fail for the memory of the other. */
    private final ReentrantLock large = new ReentrantLock();

    /**
     * The result of a sort, to be given back once.
     *
     * @param count how many records the range has
     * @param hasMore whether the limit has left some out
     */
    public record Sorted(List<byte[]> keys, long count, boolean hasMore) {
        long bytes() {
            return keys.stream().mapToLong(key -> KEY_BYTES + key.length).sum();
        }
    }

    public Sorts(Quota memory) {
        this.memory = memory;
    }

    /**
     * Reads a whole range. Blocks.
     *
     * @param revision as of which; 0 for the newest
     * @throws FailureException when there is not enough memory
     */
    public Sorted sort(
            KeyRange range, RangeFilter filter, long revision, Function<ListRequest, ListResult.Page> pages) {
        FilteredRecords filtered = new FilteredRecords(filter.withKeysOnly());
        long taken = 0;
        long at = revision;
        try {
            for (KeyRange rest = range; rest != null; ) {
                ListResult.Page page = pages.apply(filtered.request(rest, at));
                filtered.add(page);
                at = page.revision();
                rest = page.rest();
                if (filtered.bytes() > taken) {
                    grow(taken, filtered.bytes());
                    taken = filtered.bytes();
                }
            }
            Sorted sorted =
                    new Sorted(filtered.take().stream().map(Found::key).toList(), filtered.count(), filtered.hasMore());
            memory.take(sorted.bytes());
            return sorted;
        } finally {
            memory.giveBack(taken);
            if (large.isHeldByCurrentThread()) {
                large.unlock();
            }
        }
    }

    private void grow(long from, long to) {
        ReadBudget.spend(to - from); // so only the threads of large reads wait below
        if (to > memory.limit()) {
            throw tooLarge(memory.limit());
        } else if (to > memory.limit() / 8 && !large.isHeldByCurrentThread()) {
            large.lock();
        }
        if (!memory.tryTake(to - from)) {
            throw FailureException.unavailable(
                    Failure.Cause.OVERLOADED, "too many sorted ranges are under way on this node");
        }
    }

    public void giveBack(Sorted sorted) {
        memory.giveBack(sorted.bytes());
    }

    /** The failure of a range that would take more than so many bytes of memory. */
    public static FailureException tooLarge(long limit) {
        return new FailureException(
                new Failure.Invalid("answer_too_large", "an answer has at most " + limit + " bytes; set a limit"));
    }
}
