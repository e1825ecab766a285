package io.trivet.server.directory;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.log.CorruptLogException;
import io.trivet.statemachine.command.CorruptException;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A defect in a node's data.
 *
 * @param detail what was found, for people
 * @param found when it was found, by this node's clock
 */
public record Corruption(Kind kind, String detail, Instant found) {
    /** What is affected. The names are stored, sent to other members, and shown in the API. */
    public enum Kind {
        STORE,
        SNAPSHOT,
        LOG,
        /** The file with the term and the vote. */
        VOTE,
        /** The file {@code node.json}. */
        IDENTITY,
        /** The replica differs from those of a quorum. */
        OUTVOTED,
        /** The node has lost writes that it once acknowledged. */
        FORGOTTEN;

        public String apiName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * Whether a checksum reveals this kind. With any other kind the node would appear intact, so it must not run.
         */
        public boolean isOfFile() {
            return this != OUTVOTED && this != FORGOTTEN;
        }
    }

    /** Creates a corruption that was found just now. */
    public static Corruption of(Kind kind, @Nullable String detail) {
        return new Corruption(kind, String.valueOf(detail), Instant.now().truncatedTo(ChronoUnit.MILLIS));
    }

    /** The corruption that caused a failure; null if the failure has another cause. */
    public static @Nullable Corruption causing(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Refusal refusal && refusal.reason() == Reason.LOST_WRITES) {
                return of(Kind.FORGOTTEN, cause.getMessage());
            } else if (cause instanceof CorruptLogException) {
                return of(Kind.LOG, cause.getMessage());
            } else if (cause instanceof CorruptException) {
                return of(Kind.STORE, cause.getMessage());
            }
        }
        return null;
    }

    void write(ObjectNode json) {
        json.put("damage", kind.apiName()).put("detail", detail).put("found", found.toString());
    }

    static Corruption read(JsonNode json) throws IOException {
        try {
            return new Corruption(
                    Kind.valueOf(IncarnationJson.text(json, "damage").toUpperCase(Locale.ROOT)),
                    IncarnationJson.text(json, "detail"),
                    time(json, "found"));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static Instant time(JsonNode json, String field) throws IOException {
        try {
            return Instant.parse(IncarnationJson.text(json, field));
        } catch (DateTimeParseException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
