package io.trivet.server.cli.changes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.History;
import io.trivet.client.HistoryOptions;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.records.KeyValueJson;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet history}. */
@Command(
        name = "history",
        description = {
            "Lists the changes of a key, newest first, one per line. The tab-separated fields are time, revision, author, type"
                    + " (put, delete or expire), key and value.",
            "With --at or --revision, it leaves out later changes. Exits with 1 if there are none to list."
        })
final class HistoryCommand extends PrefixCommand {
    private static final int PAGE = 1000;

    @Parameters(paramLabel = "KEY", description = "such as shop/db")
    private String key = "";

    @Option(names = "--prefix", description = "list the changes of all keys under KEY; a missing final / is added")
    private boolean isPrefix;

    @ArgGroup
    private @Nullable Moment moment;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = FlagConverter.Limit.class,
            description = "list at most this many")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--json", description = "print one change per line, in the JSON of the HTTP API")
    private boolean isJson;

    HistoryCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    ExitCode perform(TrivetClient client) throws IOException {
        History page =
                isPrefix ? client.historyOfPrefix(withSlash(key), this::choose) : client.history(key, this::choose);
        long count = print(page, limit);
        while (count < limit && page.hasMore()) {
            page = client.next(page);
            count += print(page, limit - count);
        }
        if (count == 0) {
            String none = page.compactedRevision() > 0 ? "no changes are retained " : "there are no changes ";
            warn(none
                    + (isPrefix
                            ? "under " + Text.line(withSlash(key))
                            : "of " + Text.line(key) + "; for the keys under it, add --prefix"));
        }
        if (count < limit && page.compactedRevision() > 0) {
            warn("history is compacted up to revision " + page.compactedRevision()
                    + (page.compactedTime() == null ? "" : ", at " + page.compactedTime()) + "; see retention.min_age");
        }
        return count == 0 ? ExitCode.NEGATIVE : ExitCode.OK;
    }

    private void choose(HistoryOptions options) {
        options.limit((int) Math.min(PAGE, limit));
        if (moment != null) {
            moment.addTo(options);
        }
    }

    /** Returns the number of changes that it has printed. */
    private int print(History page, long most) throws IOException {
        int count = (int) Math.min(page.changes().size(), most);
        for (History.Change change : page.changes().subList(0, count)) {
            if (isJson) {
                terminal.printJson(json(change));
            } else {
                terminal.println(line(change));
            }
        }
        terminal.out().flush();
        return count;
    }

    private String line(History.Change change) {
        KeyValue current = change.current();
        String start = String.join(
                "\t",
                change.time() == null ? "-" : change.time().toString(),
                String.valueOf(change.revision()),
                change.author() == null ? "-" : Text.line(change.author()),
                type(change),
                Text.line(change.key()));
        return current == null ? start : start + "\t" + terminal.shortLine(current.value());
    }

    private static ObjectNode json(History.Change change) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("revision", change.revision());
        if (change.time() != null) {
            json.put("time", change.time().toString());
        }
        if (change.author() != null) {
            json.put("author", change.author());
        }
        RecordJson.put(json.put("type", type(change)), "key", Keys.bytes(change.key()));
        return change.current() == null ? json : json.setAll(KeyValueJson.of(change.current()));
    }

    private static String type(History.Change change) {
        return change.type().name().toLowerCase(Locale.ROOT);
    }
}
