package io.trivet.torture.takeover;

import io.trivet.torture.history.HistoryChecker;
import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The point where the histories of a cluster and of its takeover diverge. The new cluster must have all of the old
 * history up to one revision, and nothing after it. So the operations that saw or created a later revision are removed,
 * and the rest of both histories must pass {@link HistoryChecker} as one.
 *
 * @param revision the old cluster's last revision that the new one has
 * @param lost the operations that were removed
 * @param loss how long before the cut the first of them had completed; zero if none had
 * @param violations empty if nothing is wrong
 */
public record Fork(long revision, List<Operation> lost, Duration loss, List<String> violations) {

    /** A takeover raises the revision by at least this much. */
    static final long JUMP = 1_000_000_000;

    /**
     * The maximum number of fork revisions to try. Each costs a check of the whole history. More would be needed only
     * if this many writes in a row left no record.
     */
    private static final int MAX_CANDIDATES = 20;

    /**
     * Finds the fork and checks both histories.
     *
     * @param before the operations on the old cluster
     * @param after those on the new one, which read every key before they write it
     * @param promised a revision that the new cluster must have
     * @param cut when the old cluster was lost, by the clock of the operations
     * @param allowed how long before the cut an operation that is removed may have completed
     */
    public static Fork find(List<Operation> before, List<Operation> after, long promised, long cut, Duration allowed) {
        List<Operation> kept = after.stream()
                .filter(read -> read.op() == Kind.READ && read.revision() > 0 && read.revision() < JUMP)
                .toList();
        long shown = Math.max(
                promised, kept.stream().mapToLong(Operation::revision).max().orElse(0));
        Fork best = at(shown, before, after, cut, allowed);
        for (long candidate : withoutTrace(before, kept, shown)) {
            Fork later = at(candidate, before, after, cut, allowed);
            best = later.violations().isEmpty() ? later : best;
        }
        return best;
    }

    /** How many acknowledged writes the new cluster lacks. */
    public long lostWrites() {
        return lost.stream().filter(Operation::isAppliedWrite).count();
    }

    /**
     * The new cluster may also have the writes right after its newest record, if their keys were deleted in the end.
     */
    private static List<Long> withoutTrace(List<Operation> before, List<Operation> kept, long shown) {
        Set<String> present = kept.stream().map(Operation::key).collect(Collectors.toSet());
        return before.stream()
                .filter(write -> write.isAppliedWrite() && write.revision() > shown)
                .sorted(Comparator.comparingLong(Operation::revision))
                .takeWhile(write -> !present.contains(write.key()))
                .limit(MAX_CANDIDATES)
                .map(Operation::revision)
                .toList();
    }

    private static Fork at(long revision, List<Operation> before, List<Operation> after, long cut, Duration allowed) {
        List<Operation> lost = before.stream()
                .filter(operation -> reached(operation) > revision)
                .sorted(Comparator.comparingLong(Operation::end))
                .toList();
        Duration loss = Duration.ofNanos(
                lost.isEmpty() ? 0 : Math.max(0, cut - lost.get(0).end()));
        List<String> violations = new ArrayList<>();
        if (loss.compareTo(allowed) > 0) {
            violations.add("lost, though it ended " + loss.toMillis() + " ms before the cut: " + lost.get(0));
        }
        after.stream()
                .filter(response -> response.outcome() == Outcome.OK && response.storeRevision() < revision + JUMP)
                .findFirst()
                .ifPresent(
                        response -> violations.add("the revision has not jumped from " + revision + ": " + response));
        Stream<Operation> common = before.stream().filter(operation -> reached(operation) <= revision);
        violations.addAll(
                HistoryChecker.check(Stream.concat(common, after.stream()).toList()));
        return new Fork(revision, lost, loss, List.copyOf(violations));
    }

    /** The newest revision that an operation saw or made; 0 without a response. */
    private static long reached(Operation operation) {
        return Math.max(operation.revision(), operation.storeRevision());
    }
}
