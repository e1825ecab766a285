package io.trivet.server.service;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log levels, which an operator can change for some time. Afterwards, and after a restart, the configured ones apply again.
 * Thread-safe; no method blocks. The defaults are for a node that does not own the log.
 */
public interface LogLevels {
    LogLevels FIXED = new LogLevels() {};

    /** The parent of all of Trivet's loggers. */
    String TRIVET = "io.trivet";

    /**
     * The level of a logger.
     *
     * @param configured the level that applies once the change has expired; null without a change
     * @param remaining how long the change lasts; null without one
     */
    record LoggerLevel(
            String logger,
            String level,
            @Nullable String configured,
            @Nullable Duration remaining) {}

    /**
     * All loggers that can be changed and have a level of their own, sorted by name. The others inherit their parent's
     * level.
     */
    default List<LoggerLevel> all() {
        return List.of();
    }

    /**
     * Changes the level of a logger and its children.
     *
     * @param name the logger's full name, or a suffix, as in log lines
     * @throws FailureException when there is no such logger or level
     */
    default void change(String name, String level, Duration ttl) {
        throw new FailureException(
                new Failure.Invalid("invalid_parameter", "this node is embedded, and its host sets the log levels"));
    }

    /** @throws FailureException when there is no such logger */
    default void restore(String name) {}

    default void restoreAll() {}
}
