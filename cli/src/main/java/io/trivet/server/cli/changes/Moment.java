package io.trivet.server.cli.changes;

import io.trivet.client.ReadOptions;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.TimeConverter;
import io.trivet.server.failure.ExitCode;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a past state. Exactly one is given. */
final class Moment {
    @Option(
            names = "--at",
            paramLabel = "TIME",
            required = true,
            converter = TimeConverter.class,
            description = "the past state by its time, " + TimeConverter.EXAMPLES)
    private @Nullable Instant at;

    @Option(
            names = "--revision",
            paramLabel = "N",
            required = true,
            converter = FlagConverter.Limit.class,
            description = "the past state by its revision, which includes the changes of N")
    private long revision;

    boolean isTime() {
        return at != null;
    }

    void addTo(ReadOptions<?> options) {
        if (at == null) {
            options.revision(revision);
        } else if (at.isAfter(Instant.now())) { // the cluster would respond with the present
            throw new RefusedException(ExitCode.CONFIGURATION, "--at is in the future: " + at);
        } else {
            options.at(at);
        }
    }
}
