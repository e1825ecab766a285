package io.trivet.server.cli.changes;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet apply}. */
@Command(
        name = "apply",
        description = {"Writes the files of a directory to a prefix, in one transaction.", WritingCommand.CONFLICT_HELP
        },
        footer = {"", "Example: apply ./config shop/ --prune"})
final class ApplyCommand extends WritingCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "each file becomes a record; .git is skipped")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path path;

    @Parameters(index = "1", paramLabel = "PREFIX", description = PREFIX_HELP)
    private String given = "";

    @Option(names = "--prune", description = "delete the records that have no file, except locks and those that expire")
    private boolean isPruning;

    ApplyCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode perform(TrivetClient client) throws IOException {
        String prefix = checked(given);
        Directory directory = Directory.scan(path, prefix);
        if (isPruning && directory.isEmpty()) {
            throw misuse(Text.line(path.toString()) + " has no files, so --prune would delete all of "
                    + Text.line(prefix) + "; to do that, use delete --prefix");
        }
        Listing current = new Listing(client, prefix);
        Plan plan = new Plan();
        Change.forEachKey(current, directory.iterator(), change -> add(change, plan));
        return commit(client, prefix, current, plan);
    }

    private void add(Change change, Plan plan) {
        Entry record = change.before();
        Entry file = change.after();
        if (file == null) {
            if (isPruning && !change.expires()) {
                plan.add(change);
            }
        } else if (change.expires()) { // skipping the file would deploy only a part of the directory
            throw new RefusedException(
                    ExitCode.NEGATIVE,
                    "nothing is written: " + Text.line(change.key())
                            + " is a lock, or has a lease or a TTL; remove its file, or delete the key");
        } else if (!change.keepsValue()) {
            String type = record == null || Directory.isDefault(record.contentType())
                    ? file.contentType()
                    : record.contentType();
            plan.add(new Change(change.key(), record, new Entry(change.key(), file.value(), type, false)));
        }
    }
}
