package io.trivet.server.cli.options;

import java.util.List;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Distinguishes a request for help or the version from a key or value that looks like one. Picocli ignores the rest of
 * such a command line, and exits with 0.
 */
public final class HelpRequest {
    /** The advice for an argument that was mistaken for an option. */
    public static final String DASH_ADVICE = "put -- before an argument that starts with a dash";

    private static final List<String> FLAGS = List.of("-h", "--help", "-V", "--version");

    private HelpRequest() {}

    /**
     * Rejects a request for help or the version, unless it is exactly one such flag, accompanied only by commands and
     * their options.
     */
    public static void check(ParseResult parsed) {
        boolean isRequested = false;
        for (ParseResult level = parsed; level != null; level = level.subcommand()) {
            isRequested |= level.isUsageHelpRequested() || level.isVersionHelpRequested();
            if (!level.unmatched().isEmpty()) {
                throw new UnmatchedArgumentException(level.commandSpec().commandLine(), level.unmatched());
            } else if (isRequested && (!level.matchedPositionals().isEmpty() || flags(parsed) != 1)) {
                throw new ParameterException(
                        level.commandSpec().commandLine(), "--help and --version take no arguments; " + DASH_ADVICE);
            }
        }
    }

    private static long flags(ParseResult parsed) {
        return parsed.expandedArgs().stream().filter(FLAGS::contains).count();
    }
}
