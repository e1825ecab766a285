package io.trivet.server.cli;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.LogLevels;
import io.trivet.client.admin.LogLevels.Logger;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.config.ConfigException;
import io.trivet.server.text.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet log-level}: shows the log levels of a running node, or changes one temporarily. */
@Command(
        name = "log-level",
        description = {
            "Shows the log levels of a running node, or changes one temporarily.",
            "It uses the first node that responds, and prints its name. Choose a node with --endpoint."
        })
final class LogLevelCommand extends ClusterCommand {
    private static final String CONFIGURED = "configured";
    private static final String TRIVET = "io.trivet";
    private static final Duration HOUR = Duration.ofHours(1);

    @Parameters(
            paramLabel = "LEVEL",
            arity = "0..1",
            description = "OFF, ERROR, WARN, INFO, DEBUG or TRACE; configured resets all levels, or one with --logger")
    private @Nullable String level;

    @Option(
            names = "--logger",
            paramLabel = "NAME",
            description =
                    "the logger, as in a log line, or a package; by default io.trivet, which is the whole of Trivet")
    private @Nullable String logger;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = FlagConverter.Time.class,
            description = "how long the change lasts; by default 1h. A restart also resets it")
    private @Nullable Duration time;

    @Override
    protected void run() throws ConfigException {
        if (level == null && (logger != null || time != null)) {
            throw misuse("--logger and --for need a level, such as DEBUG");
        }
        try (TrivetClient client = endpoints.connect()) {
            print(levels(client));
        }
    }

    private LogLevels levels(TrivetClient client) {
        if (level == null) {
            return client.logLevels();
        }
        return logger == null && level.equalsIgnoreCase(CONFIGURED)
                ? client.restoreLogLevels()
                : client.changeLogLevel(logger == null ? TRIVET : logger, level, time == null ? HOUR : time);
    }

    private void print(LogLevels levels) {
        print(levels.node());
        for (Logger each : levels.loggers()) {
            Duration remaining = each.remaining();
            printf(
                    "  %-5s %s%s%n",
                    each.level(),
                    each.name(),
                    remaining == null ? "" : ", " + each.configured() + " again in " + Durations.format(remaining));
        }
    }
}
