package io.trivet.server.cli.records;

import io.trivet.client.KeyValue;
import io.trivet.client.TrivetClient;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet get}. */
@Command(name = "get", description = "Prints the raw value of a key. Exits with 1 if the key does not exist.")
final class GetCommand extends RecordCommand {
    @Parameters(paramLabel = "KEY", description = "such as config/db")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @Option(names = "--revision", paramLabel = "N", description = "read at this revision, unless it has been compacted")
    private @Nullable Long revision;

    @Option(names = "--stale", description = "read the node's local state, which may be stale; works without a leader")
    private boolean isStale;

    @Option(names = "--json", description = "print the whole record, in the JSON of the HTTP API")
    private boolean isJson;

    @Option(
            names = {"-q", "--quiet"},
            description = "do not report a missing key")
    private boolean isQuiet;

    GetCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        Optional<KeyValue> found = client.get(key, options -> {
            if (revision != null) {
                options.revision(revision);
            }
            if (isStale) {
                options.stale();
            }
        });
        if (found.isEmpty()) {
            if (!isQuiet) {
                warn("there is no key " + Text.line(key));
            }
            return ExitCode.NEGATIVE;
        }
        if (isJson) {
            terminal.printJson(KeyValueJson.of(found.get()));
        } else {
            terminal.writeValue(found.get().value());
        }
        return ExitCode.OK;
    }
}
