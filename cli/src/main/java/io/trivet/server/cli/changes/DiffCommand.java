package io.trivet.server.cli.changes;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code trivet diff}. */
@Command(
        name = "diff",
        description = {
            "Prints what has changed under a prefix since a past state, as a unified diff.",
            "Leaves out locks and records that expire. To compare with a directory, use apply --dry-run."
        },
        footer = {"", "Example: diff shop/ --at '24h ago'"})
final class DiffCommand extends PrefixCommand {
    @Parameters(paramLabel = "PREFIX", description = PREFIX_HELP)
    private String given = "";

    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Moment moment;

    DiffCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode perform(TrivetClient client) throws IOException {
        String prefix = withSlash(given);
        Listing past = new Listing(client, prefix, moment::addTo);
        try {
            compare(prefix, past, new Listing(client, prefix), new UnifiedDiff(terminal)::print);
        } finally {
            terminal.out().flush();
        }
        return ExitCode.OK;
    }
}
