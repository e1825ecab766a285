package io.trivet.server.cli.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.Keys;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.replay.ChangeLog;
import io.trivet.server.archive.replay.Points;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.cli.options.TimeConverter;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.text.Text;
import io.trivet.statemachine.changes.KeyChange;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet archive changes}. */
@Command(
        name = "changes",
        description = {
            "Lists archived changes, one per line. The tab-separated fields are time, revision, type (put, delete or expire) and key.",
            "To extract the moment before a change, subtract 1 from its revision."
        })
final class ChangesCommand extends ReplayCommand {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PREFIX",
            converter = Prefixes.OfRead.class,
            description = "the key prefix; by default all keys")
    private String prefix = "";

    @Mixin
    private final ForkOption fork = new ForkOption();

    @Option(
            names = "--from",
            paramLabel = "TIME",
            required = true,
            converter = TimeConverter.class,
            description = "the first time, " + TimeConverter.EXAMPLES)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Instant from;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "the last time; by default the end of the archive")
    private @Nullable Instant to;

    @Option(names = "--json", description = "prints one JSON object per line")
    private boolean isJson;

    @Override
    void prepare() {
        if (to != null && to.isBefore(from)) {
            throw misuse("--to " + Points.text(to) + " is before --from " + Points.text(from));
        }
    }

    @Override
    boolean showsProgress() {
        return false;
    }

    @Override
    void run(ReplaySession session, @Nullable String timeline) throws ArchiveException {
        Lines lines = new Lines();
        String option = new ChangeLog(session, from, to, lines).run(fork.choice(timeline));
        if (isJson || out().checkError()) {
            return;
        }
        warn(
                lines.first == 0
                        ? "no such key has changed from " + Points.text(from)
                                + (to == null ? " to the end of the archive" : " to " + Points.text(to))
                        : "the moment before a change is its revision minus 1; for the first line: extract --revision "
                                + (lines.first - 1) + option);
    }

    private final class Lines implements ChangeLog.Output {
        private final byte[] start = Keys.bytes(prefix);

        /** The revision of the first printed line, or 0 until there is one. */
        private long first;

        @Override
        public void changed(Instant time, KeyChange change) {
            byte[] key = change.key();
            if (key.length < start.length || !Arrays.equals(key, 0, start.length, start, 0, start.length)) {
                return;
            }
            first = first == 0 ? change.revision() : first;
            String type = switch (change.kind()) {
                case PUT, RECREATE -> "put";
                case DELETE -> "delete";
                case EXPIRE -> "expire";
            };
            if (isJson) {
                ObjectNode json = Json.object()
                        .put("time", Points.text(time))
                        .put("revision", change.revision())
                        .put("type", type);
                RecordJson.put(json, "key", key);
                out().print(new String(Json.asciiLine(json), StandardCharsets.US_ASCII));
            } else {
                out().print(Points.text(time) + "\t" + change.revision() + "\t" + type + "\t" + Text.line(Keys.of(key))
                        + "\n");
            }
        }

        @Override
        public boolean flush() {
            return !out().checkError();
        }
    }
}
