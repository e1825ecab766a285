package io.trivet.server.cli.records;

import io.trivet.client.ConditionFailedException;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code trivet delete}. */
@Command(
        name = "delete",
        description = {
            "Deletes a key, or all keys with a prefix. Exits with 0 even if there is nothing to delete.",
            Prefixes.HELP
        })
final class DeleteCommand extends RecordCommand {
    /** The most keys that a node deletes in one call. */
    private static final int MAX_KEYS = 100_000;

    @Parameters(paramLabel = "KEY", description = "such as config/db")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @Option(names = "--prefix", description = "KEY is a PREFIX: delete all its keys, atomically")
    private boolean isPrefix;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "with --prefix: delete only the first N keys. One call deletes at most 100,000 keys or 64 MiB")
    private @Nullable Integer limit;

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
        } else if (limit != null && !isPrefix) {
            throw misuse("--limit is for a prefix: add --prefix");
        } else if (limit != null && (limit < 1 || limit > MAX_KEYS)) {
            throw misuse("--limit must be from 1 to " + MAX_KEYS);
        } else if (key.isEmpty()) {
            throw misuse("KEY is empty");
        }
        long deleted;
        try {
            deleted = isPrefix ? deletePrefix(client) : deleteOne(client);
        } catch (ConditionFailedException e) {
            warn("nothing is deleted: " + Text.line(key) + " has another revision by now");
            return ExitCode.NEGATIVE;
        } catch (TrivetException e) {
            if (!"range_too_large".equals(e.code())) {
                throw e;
            }
            warn("nothing is deleted: one call deletes at most 100,000 keys or 64 MiB; repeat it with "
                    + (limit == null ? "--limit 5000" : "a lower --limit") + " until it deletes none");
            return ExitCode.CLUSTER;
        }
        if (isJson) {
            terminal.println("{\"deleted\":" + deleted + "}");
        } else if (terminal.isInteractive()) {
            terminal.println(deleted == 1 ? "1 record deleted" : deleted + " records deleted");
        }
        return ExitCode.OK;
    }

    private long deletePrefix(TrivetClient client) {
        Range keys;
        try {
            keys = Range.prefix(new Prefixes().convert(key));
        } catch (TypeConversionException e) {
            throw misuse("nothing is deleted: " + e.getMessage());
        }
        return limit == null ? client.delete(keys) : client.deleteFirst(limit, keys);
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
