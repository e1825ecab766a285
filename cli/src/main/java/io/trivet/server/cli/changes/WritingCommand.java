package io.trivet.server.cli.changes;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.ResponseEvictedException;
import io.trivet.client.Transaction;
import io.trivet.client.TransactionResult;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The base of the commands that change a prefix in one transaction. */
abstract class WritingCommand extends PrefixCommand {
    static final String CONFLICT_HELP =
            "Prints the diff. Exits with 1 and writes nothing if another client changes the prefix meanwhile.";

    @Option(names = "--dry-run", description = "print the diff, and write nothing")
    private boolean isDryRun;

    WritingCommand(Terminal terminal) {
        super(terminal);
    }

    /** Refuses what {@code "$TEAM"} and {@code "$TEAM/"} become if the variable is unset. All of Kubernetes is under {@code /}. */
    final String checked(String prefix) {
        if (prefix.isEmpty() || prefix.equals("/")) {
            throw misuse("PREFIX needs a name, such as shop/; is a shell variable unset?");
        }
        return withSlash(prefix);
    }

    /**
     * Commits a plan, and only then prints it. So a pager does not delay the transaction, and a closed pipe does not prevent it.
     *
     * @param current the records that the plan was made from
     */
    final ExitCode commit(TrivetClient client, String prefix, Listing current, Plan plan) throws IOException {
        if (plan.changes().isEmpty()) {
            return report(plan, "nothing to change");
        } else if (isDryRun) {
            return report(plan, "dry run: " + plan.summary());
        }
        try {
            TransactionResult result =
                    client.transact(Transaction.when(current.unchanged()).then(plan.operations()));
            return conclude(prefix, plan, result.succeeded(), result.revision());
        } catch (ResponseEvictedException e) {
            return conclude(prefix, plan, e.succeeded(), e.revision());
        } catch (OutcomeUnknownException e) {
            warn(ClientFailure.sentence(e));
            warn(
                    "the outcome is unknown: all of the changes or none. Run the command again; it writes only what is missing");
            return ExitCode.OUTCOME_UNKNOWN;
        } catch (TrivetException e) {
            throw plan.explain(e);
        }
    }

    private ExitCode conclude(String prefix, Plan plan, boolean hasSucceeded, long revision) throws IOException {
        if (!hasSucceeded) {
            throw new RefusedException(
                    ExitCode.NEGATIVE,
                    "nothing is written: another client has changed " + Text.line(prefix)
                            + " meanwhile. See what with history --prefix, and run the command again");
        }
        return report(plan, "revision " + revision + ": " + plan.summary());
    }

    private ExitCode report(Plan plan, String outcome) throws IOException {
        try {
            UnifiedDiff diff = new UnifiedDiff(terminal);
            for (Change change : plan.changes()) {
                diff.print(change);
            }
            terminal.out().flush();
        } finally {
            warn(outcome);
        }
        return ExitCode.OK;
    }
}
