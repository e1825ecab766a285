package io.trivet.client.admin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The log levels of one node.
 *
 * @param node the id of that node
 * @param loggers the loggers with a level of their own; the others inherit their parent's
 */
public record LogLevels(String node, List<Logger> loggers) {
    /** Creates the record, with copies of the collections. */
    public LogLevels {
        Objects.requireNonNull(node, "node");
        loggers = List.copyOf(loggers);
    }

    /**
     * The level of a logger.
     *
     * @param configured the level to which it returns when the change expires; null if it was not changed
     * @param remaining the time left until the change expires; null if it was not changed
     */
    public record Logger(
            String name,
            String level,
            @Nullable String configured,
            @Nullable Duration remaining) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Logger {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(level, "level");
        }
    }
}
