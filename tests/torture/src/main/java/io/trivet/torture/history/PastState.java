package io.trivet.torture.history;

import io.trivet.torture.client.Reply;
import io.trivet.torture.history.Operation.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What a store must contain at a revision, according to its clients. A write of unknown outcome may be there or not, so
 * its key is uncertain.
 */
public final class PastState {

    private final long revision;
    private final Map<String, Operation> last = new HashMap<>();
    private final Map<String, Set<String>> maybe = new HashMap<>();
    private final Set<String> maybeDeleted = new HashSet<>();

    private PastState(long revision) {
        this.revision = revision;
    }

    /** The state right after the write with that revision. */
    public static PastState at(History history, long revision) {
        PastState state = new PastState(revision);
        history.writes().forEach(state::add);
        return state;
    }

    private void add(Operation write) {
        String value = write.result();
        if (write.outcome() == Outcome.UNKNOWN && value == null) {
            maybeDeleted.add(write.key());
        } else if (write.outcome() == Outcome.UNKNOWN) {
            maybe.computeIfAbsent(write.key(), key -> new HashSet<>()).add(String.valueOf(value));
        } else if (write.isAppliedWrite() && write.revision() <= revision) {
            last.merge(write.key(), write, (a, b) -> a.revision() > b.revision() ? a : b);
        }
    }

    /** The number of keys; -1 when a write of unknown outcome may have changed it. */
    public long living() {
        boolean certain = maybe.isEmpty() && maybeDeleted.isEmpty();
        return certain
                ? last.values().stream().filter(write -> write.result() != null).count()
                : -1;
    }

    /** Whether a read's response, including the record's revision, is possible for the key. */
    public boolean allows(String key, Reply reply) {
        if (!(reply instanceof Reply.Response response)) {
            return false;
        }
        Operation write = last.get(key);
        if (response.status() == 404) {
            return write == null || write.result() == null || maybeDeleted.contains(key);
        }
        boolean shown = response.status() == 200 && response.etag() <= revision;
        if (shown && write != null && response.text().equals(write.result()) && response.etag() == write.revision()) {
            return true;
        }
        return shown && maybe.getOrDefault(key, Set.of()).contains(response.text());
    }

    /** Describes what the key must contain. */
    public String describe(String key) {
        return "after revision " + revision + ": " + last.get(key);
    }
}
