package io.trivet.server.cli.teams;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.config.Installation;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

/** {@code trivet quota remove}. */
@Command(
        name = "remove",
        description = {"Removes the quota of a prefix, and no records. Exits with 1 if there is none.", Prefixes.HELP})
final class QuotaRemoveCommand extends AdminCommand {
    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private QuotaPrefix prefix;

    QuotaRemoveCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode administer(TrivetClient client) throws IOException {
        String name = Prefixes.format(prefix.get());
        if (!client.removeQuota(prefix.get())) {
            warn("there is no quota on " + name + "; see " + Installation.command("quota list"));
            return ExitCode.NEGATIVE;
        }
        terminal.println("removed the quota on " + name);
        return ExitCode.OK;
    }
}
