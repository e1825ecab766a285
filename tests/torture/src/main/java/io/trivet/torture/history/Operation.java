package io.trivet.torture.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One client's operation on one key, and its response. Fields that do not apply to the kind of operation, or are
 * unknown, are null or 0, and a {@link HistoryFile} leaves them out.
 *
 * @param process the client; it has one call at a time
 * @param node the node that received the request
 * @param value that was written or read; null for a read that found nothing or showed no value
 * @param from the value that a compare-and-set expects; null for none, so that it creates the key
 * @param to the value that a compare-and-set writes; null for none, so that it deletes the key
 * @param found whether a read found the key, or a delete removed one
 * @param succeeded whether a compare-and-set that got a response took effect; if not, the value was not {@code from}
 * @param revision of the write, or of the record that was read
 * @param storeRevision the revision of the store that the response reflects
 * @param atRevision the requested past state
 * @param minRevision the oldest state that the client would accept
 * @param stale true for a stale read, which may lag behind
 * @param start when the request was about to be sent, in nanoseconds of one monotonic clock
 * @param end when the response had arrived; {@link #NEVER} for an unknown outcome
 */
@JsonInclude(Include.NON_NULL)
public record Operation(
        int process,
        @JsonInclude(Include.NON_EMPTY) String node,
        String key,
        Kind op,
        @Nullable String value,
        @Nullable String from,
        @Nullable String to,
        @Nullable Boolean found,
        @Nullable Boolean succeeded,
        @JsonInclude(Include.NON_DEFAULT) long revision,
        @JsonInclude(Include.NON_DEFAULT) long storeRevision,
        @JsonInclude(Include.NON_DEFAULT) long atRevision,
        @JsonInclude(Include.NON_DEFAULT) long minRevision,
        @JsonInclude(Include.NON_DEFAULT) boolean stale,
        Outcome outcome,
        long start,
        long end) {
    /** The padding of a long value. */
    private static final Pattern PADDING = Pattern.compile("~{20,}");

    /** The end of an operation that may still take effect. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The kind of operation. */
    public enum Kind {
        READ,
        WRITE,
        /** A compare-and-set, a creation or a conditional delete. */
        CAS,
        DELETE
    }

    /** The outcome of a call. */
    public enum Outcome {
        /** The call got a definite response, even if a compare-and-set was refused. */
        OK,
        /** It certainly had no effect. */
        FAIL,
        /** It may take effect once at any time after its start, or never. */
        UNKNOWN
    }

    /** Whether this is a successful read of the current state that must not lag behind. */
    public boolean isLinearizableRead() {
        return op == Kind.READ && outcome == Outcome.OK && !stale && atRevision == 0;
    }

    /** Whether this is a write that was acknowledged and took effect. */
    public boolean isAppliedWrite() {
        return op != Kind.READ
                && outcome == Outcome.OK
                && !Boolean.FALSE.equals(succeeded)
                && !(op == Kind.DELETE && Boolean.FALSE.equals(found));
    }

    /** The value of the key after this write, if it takes effect; null for none. Only for writes. */
    public @Nullable String result() {
        return op == Kind.CAS ? to : op == Kind.WRITE ? value : null;
    }

    /** Starts to build an operation; until more is set, it has no response. */
    public static OperationBuilder asked(int process, String node, String key, Kind op, long start) {
        return new OperationBuilder(process, node, key, op, start);
    }

    /** A copy that can be changed; this one stays as it is. */
    public OperationBuilder edit() {
        return new OperationBuilder(process, node, key, op, start)
                .value(value)
                .exchange(from, to)
                .found(found)
                .succeeded(succeeded)
                .revisions(revision, storeRevision)
                .scope(stale, atRevision, minRevision)
                .ended(outcome, end);
    }

    /** Describes the operation without its times. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        text.append("process ")
                .append(process)
                .append(' ')
                .append(what())
                .append(" of ")
                .append(key);
        if (!node.isEmpty()) {
            text.append(" through ").append(node);
        }
        text.append(": ").append(response());
        if (revision > 0) {
            text.append(", revision ").append(revision);
        }
        if (storeRevision > 0 && storeRevision != revision) {
            text.append(", store at ").append(storeRevision);
        }
        return PADDING.matcher(text).replaceAll(run -> "~(" + run.group().length() + " times)");
    }

    private String what() {
        return switch (op) {
            case READ -> stale ? "local read" : atRevision > 0 ? "read at revision " + atRevision : "read";
            case WRITE -> "write \"" + value + "\"";
            case DELETE -> "delete";
            case CAS ->
                (from == null ? "create" : "if \"" + from + "\"") + (to == null ? " delete" : " \"" + to + "\"");
        };
    }

    private String response() {
        if (outcome != Outcome.OK) {
            return outcome == Outcome.FAIL ? "failed" : "unknown";
        }
        return switch (op) {
            case READ -> Boolean.FALSE.equals(found) ? "absent" : value == null ? "present" : "\"" + value + "\"";
            case WRITE -> "ok";
            case DELETE -> Boolean.FALSE.equals(found) ? "nothing was there" : "ok";
            case CAS -> Boolean.FALSE.equals(succeeded) ? "refused" : "ok";
        };
    }
}
