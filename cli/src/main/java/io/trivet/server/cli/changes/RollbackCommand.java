package io.trivet.server.cli.changes;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code trivet rollback}. */
@Command(
        name = "rollback",
        description = {
            "Returns a prefix to a past state, in one transaction and as a new revision.",
            "Deletes the keys that were added since. Leaves locks and records that expire alone.",
            WritingCommand.CONFLICT_HELP
        },
        footer = {"", "Example: rollback shop/ --at '1h ago' --dry-run"})
final class RollbackCommand extends WritingCommand {
    @Parameters(paramLabel = "PREFIX", description = PREFIX_HELP)
    private String given = "";

    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Moment moment;

    RollbackCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode perform(TrivetClient client) throws IOException {
        String prefix = checked(given);
        Listing past = new Listing(client, prefix, moment::addTo);
        if (moment.isTime()) { // '1h ago' may be another state when the command is run again
            warn("that time is --revision " + past.revision());
        }
        Listing current = new Listing(client, prefix);
        if (!past.hasNext() && !current.hasNext()) {
            throw new RefusedException(
                    ExitCode.NEGATIVE,
                    "no key begins with " + Text.line(prefix) + ", then or now; rollback takes a prefix, not a key");
        } else if (!past.hasNext()
                && moment.isTime()) { // a time that is too early is likelier than the wish to delete everything
            throw new RefusedException(
                    ExitCode.NEGATIVE,
                    Text.line(prefix)
                            + " had no keys then, so nothing was changed; to delete them all, give that revision");
        }
        Plan plan = new Plan();
        compare(prefix, current, past, plan::add);
        return commit(client, prefix, current, plan);
    }

    /** Leaving the record out would roll back only a part of the prefix. */
    @Override
    void cannotCompare(String reason) {
        throw new RefusedException(ExitCode.NEGATIVE, "nothing is written: " + reason + "; delete the key first");
    }
}
