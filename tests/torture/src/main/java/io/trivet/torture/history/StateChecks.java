package io.trivet.torture.history;

import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares responses with the writes of their key, by revision. A response must show the last write up to the revision
 * that it reflects, whether that is the present, the past, or the state of a node that lags behind. A client that asks
 * for a minimum revision must get it. A successful compare-and-set must have found what it expected. Reads of one key
 * must never go back.
 */
final class StateChecks {

    private final Timeline timeline;
    private final List<Violation> violations = new ArrayList<>();

    private StateChecks(Timeline timeline) {
        this.timeline = timeline;
    }

    static List<Violation> check(Timeline timeline, Collection<Operation> operations) {
        StateChecks checks = new StateChecks(timeline);
        operations.stream().filter(StateChecks::showsState).forEach(checks::checkResponse);
        operations.stream()
                .filter(operation -> operation.minRevision() > 0 && operation.outcome() == Outcome.OK)
                .filter(operation -> operation.storeRevision() < operation.minRevision())
                .forEach(read -> checks.report(
                        read,
                        read.minRevision(),
                        "older than the revision " + read.minRevision() + " that was asked for"));
        timeline.writes().stream().filter(write -> write.op() == Kind.CAS).forEach(checks::checkExchange);
        checks.checkOrderOfReads(operations);
        return checks.violations;
    }

    /** Whether a response shows a record, or that there is none, and changed nothing. */
    static boolean showsState(Operation operation) {
        return operation.outcome() == Outcome.OK && !operation.isAppliedWrite() && operation.storeRevision() > 0;
    }

    private void checkResponse(Operation response) {
        long at = response.atRevision() > 0 ? response.atRevision() : response.storeRevision();
        boolean absent = response.op() == Kind.READ ? Boolean.FALSE.equals(response.found()) : response.revision() == 0;
        Map.Entry<Long, Operation> last = timeline.of(response.key()).floorEntry(at);
        Operation write = last == null ? null : last.getValue();
        if (absent) {
            if (write != null && write.result() != null && !mayBeDeleted(write, response)) {
                report(response, at, "an acknowledged or visible write is missing: " + write);
            }
        } else if (response.revision() == 0) {
            return; // it shows only that there is a record
        } else if (response.revision() > at) {
            report(response, at, "a record newer than the revision of the store that its answer tells");
        } else if (last == null || last.getKey() < response.revision()) {
            if (timeline.unplacedOf(response.key()).isEmpty()) {
                report(response, at, "a revision at which nobody wrote this key");
            }
        } else if (last.getKey() > response.revision()) {
            report(response, at, "the answer misses a later write that its revision includes: " + write);
        } else if (write != null && write.result() == null) {
            report(response, at, "a deleted key is visible: " + write);
        } else if (write != null
                && response.value() != null
                && !response.value().equals(write.result())) {
            report(response, at, "another value than was written: " + write);
        }
    }

    /** According to the revisions, the write right before it must have left the value that it expects. */
    private void checkExchange(Operation exchange) {
        Map.Entry<Long, Operation> last = timeline.of(exchange.key()).lowerEntry(exchange.revision());
        Operation before = last == null ? null : last.getValue();
        String value = before == null ? null : before.result();
        boolean explained = exchange.from() == null
                ? before == null || value == null || mayBeDeleted(before, exchange)
                : exchange.from().equals(value) || mayHaveWritten(exchange.key(), exchange.from());
        if (!explained) {
            report(
                    exchange,
                    exchange.revision(),
                    "its condition held although another write lay in between: " + before);
        }
    }

    /**
     * Whether a delete without a known revision may have removed the record, or a later one, before the response came.
     */
    private boolean mayBeDeleted(Operation record, Operation response) {
        return timeline.unplacedOf(record.key()).stream()
                .filter(write -> write.result() == null && write.start() <= response.end())
                .anyMatch(delete -> delete.op() == Kind.DELETE
                        || Objects.equals(delete.from(), record.result())
                        || mayHaveWritten(record.key(), delete.from()));
    }

    /** Whether a write without a known revision may have written this value. */
    private boolean mayHaveWritten(String key, @Nullable String value) {
        return timeline.unplacedOf(key).stream().anyMatch(write -> Objects.equals(write.result(), value));
    }

    /**
     * Checks that reads never go back, for histories whose reads have only one revision. Goes through the reads once,
     * ordered by their start and by their end.
     */
    private void checkOrderOfReads(Collection<Operation> operations) {
        Map<String, List<Operation>> byKey = new HashMap<>();
        operations.stream()
                .filter(operation -> operation.isLinearizableRead() && operation.revision() > 0)
                .forEach(read -> byKey.computeIfAbsent(read.key(), key -> new ArrayList<>())
                        .add(read));
        byKey.values().forEach(this::checkOrder);
    }

    private void checkOrder(List<Operation> reads) {
        List<Operation> byStart = new ArrayList<>(reads);
        byStart.sort((a, b) -> Long.compare(a.start(), b.start()));
        List<Operation> byEnd = new ArrayList<>(reads);
        byEnd.sort((a, b) -> Long.compare(a.end(), b.end()));
        int done = 0;
        Operation newest = null;
        for (Operation read : byStart) {
            while (byEnd.get(done).end() < read.start()) {
                Operation ended = byEnd.get(done++);
                newest = newest == null || ended.revision() > newest.revision() ? ended : newest;
            }
            if (newest != null && newest.revision() > read.revision()) {
                report(read, read.revision(), "an older revision than an earlier read: " + newest);
            }
        }
    }

    private void report(Operation response, long revision, String what) {
        violations.add(new Violation(response.key(), revision, what + "; {" + response + "}"));
    }

    /** The writes of a key around a revision. */
    static NavigableMap<Long, Operation> around(Timeline timeline, Violation violation, int neighbours) {
        NavigableMap<Long, Operation> writes = timeline.of(violation.key());
        Long from = violation.revision();
        Long to = violation.revision();
        for (int i = 0; i < neighbours; i++) {
            Long lower = writes.lowerKey(from);
            Long higher = writes.higherKey(to);
            from = lower == null ? from : lower;
            to = higher == null ? to : higher;
        }
        return writes.subMap(from, true, to, true);
    }
}
