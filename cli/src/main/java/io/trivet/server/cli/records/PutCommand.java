package io.trivet.server.cli.records;

import io.trivet.client.ConditionFailedException;
import io.trivet.client.TrivetClient;
import io.trivet.client.WriteOptions;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet put}. */
@Command(
        name = "put",
        description = "Writes a value. Exits with 1 if a condition fails.",
        footer = {"", "Put -- before a value that starts with a dash: put temperature -- -5"})
final class PutCommand extends RecordCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "such as config/db")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            description = "the value, - for standard input, or @FILE to read a file")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String value;

    @Option(names = "--literal", description = "take VALUE literally, even if it is - or starts with @")
    private boolean isLiteral;

    @ArgGroup
    private @Nullable Condition condition;

    @ArgGroup
    private @Nullable Lifetime lifetime;

    @Option(names = "--content-type", paramLabel = "TYPE", description = "such as application/json")
    private @Nullable String contentType;

    @Option(names = "--json", description = "print the new revision, as JSON")
    private boolean isJson;

    static final class Condition {
        @Option(names = "--if-absent", description = "only if the key does not exist")
        private boolean isAbsent;

        @Option(names = "--if-present", description = "only if the key exists")
        private boolean isPresent;

        @Option(
                names = "--if-revision",
                paramLabel = "N",
                description = "only if the record still has this mod_revision (see get --json)")
        private @Nullable Long revision;

        private void addTo(WriteOptions options) {
            if (isAbsent) {
                options.ifAbsent();
            } else if (isPresent) {
                options.ifPresent();
            } else if (revision != null) {
                options.ifRevision(revision);
            }
        }
    }

    static final class Lifetime {
        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                converter = FlagConverter.Time.class,
                description = "expire the record after this time, such as 30s")
        private @Nullable Duration ttl;

        @Option(names = "--keep-ttl", description = "keep the expiry of the record that it replaces")
        private boolean isKept;

        private void addTo(WriteOptions options) {
            if (ttl != null) {
                options.ttl(ttl);
            } else if (isKept) {
                options.keepTtl();
            }
        }
    }

    PutCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        byte[] bytes = isLiteral ? value.getBytes(StandardCharsets.UTF_8) : input(value);
        long revision;
        try {
            revision = client.put(key, bytes, options -> {
                boolean isText = isLiteral || (!value.startsWith("@") && !value.equals("-"));
                if (contentType != null) {
                    options.contentType(contentType);
                } else if (isText) {
                    options.contentType(TEXT_TYPE);
                }
                if (condition != null) {
                    condition.addTo(options);
                }
                if (lifetime != null) {
                    lifetime.addTo(options);
                }
            });
        } catch (ConditionFailedException e) {
            warn("nothing is written: " + Text.line(key) + " is not as the condition wants it");
            return ExitCode.NEGATIVE;
        }
        if (isJson) {
            terminal.println("{\"revision\":" + revision + "}");
        }
        return ExitCode.OK;
    }
}
