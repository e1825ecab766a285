package io.trivet.server.cli.archive;

import io.trivet.server.archive.replay.ExtractionGoal;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.TimeConverter;
import io.trivet.server.cli.options.Times;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that name a fixed point of an archive. */
final class PointOptions {
    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "the state at this time, " + TimeConverter.EXAMPLES)
    private @Nullable Instant at;

    @Option(
            names = "--revision",
            paramLabel = "N",
            converter = FlagConverter.Revisions.class,
            description = "the last state with this revision, which is the moment before revision N+1")
    private @Nullable Long revision;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** The time of {@code --at} if it counts back from now; otherwise null. */
    @Nullable Instant relativeTime() {
        return spec.findOption("--at").stringValues().stream().anyMatch(Times::isRelative) ? at : null;
    }

    /** One goal for each option that is given. */
    List<ExtractionGoal> goals() {
        return Stream.<ExtractionGoal>concat(
                        Stream.ofNullable(at).map(ExtractionGoal.At::new),
                        Stream.ofNullable(revision).map(ExtractionGoal.Revision::new))
                .toList();
    }
}
