package io.trivet.server.cli.records;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.Watch;
import io.trivet.client.WatchEvent;
import io.trivet.client.WatchEvent.Change;
import io.trivet.client.WatchEvent.Kind;
import io.trivet.client.WatchOptions;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code trivet watch}. The client calls {@link #printEvent} on one thread at a time. */
@Command(
        name = "watch",
        description = {
            "Streams changes until Ctrl-C, one per line. The tab-separated fields are time, type (put, delete"
                    + " or expire), key and value.",
            "If a node fails, the watch resumes on another without missing a change."
        })
final class WatchCommand extends RecordCommand {
    private static final String COMPACTED = "compacted";

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "the key prefix; by default all keys")
    private String prefix = "";

    @Option(names = "--exact", description = "watch only the key PREFIX itself")
    private boolean isExact;

    @Option(names = "--initial", description = "print the existing records first, sorted by key")
    private boolean isInitial;

    @Option(
            names = "--from",
            paramLabel = "N",
            converter = FirstRevision.class,
            description = "start at this revision, unless it has been compacted; or oldest")
    private @Nullable Long from;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = FlagConverter.Limit.class,
            description = "exit after this many lines")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--json", description = "print one change per line with its revision, in the JSON of the HTTP API")
    private boolean isJson;

    private static final long OLDEST = 0;

    /** Parses a revision, or the word {@code oldest}. */
    private static final class FirstRevision implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (text.equalsIgnoreCase("oldest")) {
                return OLDEST;
            }
            try {
                return Long.valueOf(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException("must be a revision or oldest, but is '" + text + "'");
            }
        }
    }

    private final CompletableFuture<Void> enough = new CompletableFuture<>();
    private boolean hasBegun;

    WatchCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws Exception {
        if (isExact && prefix.isEmpty()) {
            throw misuse("--exact goes with a key");
        } else if (isInitial && from != null) {
            throw misuse("--initial begins with what there is, and --from with what was: use one of them");
        }
        String start = new Prefixes.OfRead().convert(prefix);
        Range range = isExact || start.isEmpty() ? Range.all() : Range.prefix(start);
        try (Watch watch = client.watch(range, this::choose, this::printEvent)) {
            CompletableFuture.anyOf(enough, watch.ended()).get();
            return ExitCode.OK;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failed) {
                throw failed;
            } else if (e.getCause() instanceof TrivetException refused) {
                return handleFailure(refused);
            }
            throw e;
        } catch (TrivetException e) {
            return handleFailure(e);
        }
    }

    private ExitCode handleFailure(TrivetException refused) {
        if (!refused.code().equals(COMPACTED)) {
            throw refused;
        }
        warn(
                "the changes that come next are compacted, or the cluster was replaced; --initial begins with what there is now");
        return ExitCode.CLUSTER;
    }

    private void choose(WatchOptions options) {
        if (isExact) {
            options.keys(prefix);
        }
        if (isInitial) {
            options.initial();
        }
        if (from != null && from == OLDEST) {
            options.fromOldest();
        } else if (from != null) {
            options.from(from);
        }
    }

    private void printEvent(WatchEvent event) {
        if (enough.isDone()) {
            return;
        }
        try {
            if (event.kind() == Kind.RESET) {
                if (hasBegun) {
                    reset();
                }
            } else if (event.kind() == Kind.SYNCED && isJson) {
                terminal.println("{\"synced\":true,\"revision\":" + event.revision() + "}");
            }
            hasBegun = true;
            for (Change change : event.changes()) {
                if (limit-- <= 0) {
                    break;
                }
                if (isJson) {
                    terminal.printJson(json(event, change));
                } else {
                    terminal.println(line(change));
                }
            }
            terminal.out().flush();
        } catch (IOException e) {
            enough.completeExceptionally(e);
        }
        if (limit <= 0) {
            enough.complete(null);
        }
    }

    private void reset() throws IOException {
        if (isJson) {
            terminal.println("{\"reset\":true}");
        } else {
            warn("some changes are compacted already, or the cluster was replaced; what there is now follows");
        }
    }

    private static ObjectNode json(WatchEvent event, Change change) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("revision", event.revision());
        if (event.kind() == Kind.STATE) {
            json.put("initial", true);
        }
        json.put("type", type(change));
        if (change.current() == null) {
            RecordJson.put(json, "key", Keys.bytes(change.key()));
            return json;
        }
        return json.setAll(KeyValueJson.of(change.current()));
    }

    private String line(Change change) {
        KeyValue current = change.current();
        String start = time(current) + "\t" + type(change) + "\t" + Text.line(change.key());
        return current == null ? start : start + "\t" + terminal.shortLine(current.value());
    }

    /**
     * The time of a change. The cluster records when a record was written, but not when it was deleted. So a deletion
     * shows the current time, or none if the watch began in the past.
     */
    private String time(@Nullable KeyValue current) {
        Instant time = current != null ? current.modified() : from == null ? Instant.now() : null;
        return time == null ? "-" : time.truncatedTo(ChronoUnit.MILLIS).toString();
    }

    private static String type(Change change) {
        return change.type().name().toLowerCase(Locale.ROOT);
    }
}
