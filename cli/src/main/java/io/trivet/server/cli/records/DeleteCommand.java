package io.trivet.server.cli.records;

import io.trivet.client.ConditionFailedException;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet delete}. */
@Command(
        name = "delete",
        description = "Deletes a key, or all keys with a prefix. Exits with 0 even if there is nothing to delete.")
final class DeleteCommand extends RecordCommand {
    @Parameters(paramLabel = "KEY", description = "such as config/db")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @Option(names = "--prefix", description = "delete all keys with the prefix KEY, atomically")
    private boolean isPrefix;

    @Option(
            names = "--if-revision",
            paramLabel = "N",
            description = "only if the record still has this mod_revision (see get --json); otherwise exit with 1")
    private @Nullable Long revision;

    @Option(names = "--json", description = "print the number of deleted keys as JSON")
    private boolean isJson;

    DeleteCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        if (isPrefix && revision != null) {
            throw misuse("--if-revision is for one key, and not for a prefix");
        } else if (key.isEmpty()) {
            throw misuse("KEY is empty"); // an unset variable must not empty a store
        }
        long deleted;
        try {
            deleted = isPrefix ? client.delete(Range.prefix(key)) : deleteOne(client);
        } catch (ConditionFailedException e) {
            warn("nothing is deleted: " + Text.line(key) + " has another revision by now");
            return ExitCode.NEGATIVE;
        }
        if (isJson) {
            terminal.println("{\"deleted\":" + deleted + "}");
        } else if (terminal.isInteractive()) {
            terminal.println(deleted == 1 ? "1 record deleted" : deleted + " records deleted");
        }
        return ExitCode.OK;
    }

    private long deleteOne(TrivetClient client) {
        boolean wasThere = client.delete(key, options -> {
            if (revision != null) {
                options.ifRevision(revision);
            }
        });
        return wasThere ? 1 : 0;
    }
}
