package io.trivet.server.cli.follow;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import java.time.Duration;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of the commands that follow a prefix. */
abstract class FollowCommand extends RecordCommand {
    static final Duration FOR_EVER = Duration.ofNanos(Long.MAX_VALUE);

    @Parameters(index = "0", paramLabel = "PREFIX", description = "such as shop/; a missing final slash is added")
    private String prefix = "";

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            converter = FlagConverter.Settle.class,
            description =
                    "react when nothing has changed for this time, or else after ten times as long; by default 500ms")
    private Duration settle = Duration.ofMillis(500);

    private int exitCode;

    FollowCommand(Terminal terminal) {
        super(terminal);
    }

    /** Does the work, and returns the exit code of the process. */
    abstract int follow(TrivetClient client, Bursts bursts) throws Exception;

    @Override
    protected final ExitCode run(TrivetClient client) throws Exception {
        exitCode = follow(client, new Bursts(settle));
        return ExitCode.OK;
    }

    @Override
    protected final int number(ExitCode code) {
        return exitCode;
    }

    /** The prefix ends with a slash, so that {@code shop} does not include {@code shopping/}. An empty one has all keys. */
    final String prefix() {
        return prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    }

    final Follower open(TrivetClient client, Bursts bursts) {
        return new Follower(client, prefix(), bursts, timeout(), this::warn);
    }
}
