package io.trivet.torture.history;

import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The operations of all clients. Any thread may add one; the checks read them once the clients are done. */
public final class History {

    private record KeyAndRevision(String key, long revision) {}

    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final ConcurrentMap<KeyAndRevision, String> values = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, List<String>> complaints = new ConcurrentHashMap<>();
    private final LongAdder size = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final AtomicLong compacted = new AtomicLong();

    /** Announces that the history before a revision may be compacted from now on. */
    public void compacting(long revision) {
        compacted.accumulateAndGet(revision, Math::max);
    }

    /** Whether a node may respond with 410 to a read at this revision, or to a watch that resumes after it. 0 is no revision. */
    public boolean mayBeCompacted(long revision) {
        return revision > 0 && revision < compacted.get();
    }

    public void add(Operation operation) {
        operations.add(operation);
        size.increment();
        if (operation.isAppliedWrite()) {
            acknowledged.increment();
        }
        String value = operation.op() == Kind.READ ? operation.value() : operation.result();
        if (value != null && operation.revision() > 0 && !Boolean.FALSE.equals(operation.succeeded())) {
            values.put(new KeyAndRevision(operation.key(), operation.revision()), value);
        }
    }

    /** The value of a record by its revision, if a client wrote or read it; null otherwise. */
    public @Nullable String value(String key, long revision) {
        return values.get(new KeyAndRevision(key, revision));
    }

    /**
     * Records a response that breaks the contract by itself, such as an acknowledgement without a revision.
     *
     * @param kind groups the complaints
     * @param response the call and its response
     */
    public void complain(String kind, String response) {
        complaints
                .computeIfAbsent(kind, name -> Collections.synchronizedList(new ArrayList<>()))
                .add(response);
    }

    /** How many operations there are so far. */
    public long size() {
        return size.sum();
    }

    /** How many writes were acknowledged so far. */
    public long acknowledged() {
        return acknowledged.sum();
    }

    public List<Operation> operations() {
        return List.copyOf(operations);
    }

    /** All operations that would change something. */
    public List<Operation> writes() {
        return operations.stream()
                .filter(operation -> operation.op() != Kind.READ)
                .toList();
    }

    /** The writes that took effect, according to their responses. */
    public List<Operation> appliedWrites() {
        return operations.stream().filter(Operation::isAppliedWrite).toList();
    }

    /** The writes that failed or whose outcome is unknown. */
    public List<Operation> writes(Outcome outcome) {
        return writes().stream()
                .filter(operation -> operation.outcome() == outcome)
                .toList();
    }

    /** Each kind of complaint, with the number of times and its first response. */
    public List<String> complaints() {
        return complaints.entrySet().stream()
                .map(kind -> kind.getKey() + ", " + kind.getValue().size() + " times, first: "
                        + kind.getValue().get(0))
                .toList();
    }

    /** The number of operations, in words. */
    public String summary() {
        int applied = appliedWrites().size();
        int failed = writes(Outcome.FAIL).size();
        int unknown = writes(Outcome.UNKNOWN).size();
        return applied + " writes acknowledged, " + failed + " failed, " + unknown + " unknown, "
                + (writes().size() - applied - failed - unknown) + " refused, "
                + (operations.size() - writes().size()) + " reads";
    }
}
