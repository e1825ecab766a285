package io.trivet.server.cli.records;

import io.trivet.client.KeyValue;
import io.trivet.client.Page;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.process.Decoding;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code trivet list}. */
@Command(
        name = "list",
        description = {
            "Lists keys in order, one per line, each followed by a tab and its value.",
            "Special characters are escaped as \\n, \\t, \\\\ or \\x1b. On a terminal, long values are truncated.",
            "To pass keys to other commands, use --keys or -0."
        })
final class ListCommand extends RecordCommand {
    private static final int PAGE = 1000;

    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            converter = Prefixes.OfRead.class,
            description = "the key prefix; by default all keys")
    private String prefix = "";

    @ArgGroup
    private @Nullable Form form;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = FlagConverter.Limit.class,
            description = "list at most this many")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--reverse", description = "list in descending order")
    private boolean isReverse;

    @Option(names = "--revision", paramLabel = "N", description = "read at this revision, unless it has been compacted")
    private @Nullable Long revision;

    static final class Form {
        @Option(names = "--keys", description = "print only the keys, unescaped")
        private boolean isKeys;

        @Option(
                names = {"-0", "--null"},
                description = "print only the keys, NUL-terminated, for xargs -0")
        private boolean isNull;

        @Option(names = "--tree", description = "print a tree, splitting keys at each /")
        private boolean isTree;

        @Option(names = "--json", description = "print one record per line, in the JSON of the HTTP API")
        private boolean isJson;
    }

    ListCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        Form chosen = form == null ? new Form() : form;
        Tree tree = new Tree();
        Page page = firstPage(client, chosen.isKeys || chosen.isNull);
        long left = limit;
        while (true) {
            List<KeyValue> records = page.items();
            for (KeyValue record : records.subList(0, (int) Math.min(left, records.size()))) {
                print(record, chosen, tree);
            }
            left -= records.size();
            if (left <= 0 || !page.hasMore()) {
                return ExitCode.OK;
            }
            page = client.next(page);
        }
    }

    private Page firstPage(TrivetClient client, boolean keysOnly) {
        return client.list(prefix.isEmpty() ? Range.all() : Range.prefix(prefix), options -> {
            options.limit((int) Math.min(PAGE, limit));
            if (keysOnly) {
                options.keysOnly();
            }
            if (isReverse) {
                options.reverse();
            }
            if (revision != null) {
                options.revision(revision);
            }
        });
    }

    private void print(KeyValue record, Form chosen, Tree tree) throws IOException {
        if (chosen.isKeys || chosen.isNull) {
            write(record.key(), chosen.isNull ? '\0' : '\n');
        } else if (chosen.isJson) {
            terminal.printJson(KeyValueJson.of(record));
        } else if (chosen.isTree) {
            Iterator<String> lines = tree.lines(record.key(), "  " + terminal.shortLine(record.value()))
                    .iterator();
            while (lines.hasNext()) {
                terminal.println(lines.next());
            }
        } else {
            terminal.println(Text.line(record.key()) + "\t" + terminal.shortLine(record.value()));
        }
    }

    /** A program takes each line for a key. So a key that it would read as another one ends the list. */
    private void write(String key, char end) throws IOException {
        if (terminal.isInteractive()) {
            terminal.println(Text.line(key));
            return;
        }
        byte[] bytes = terminal.locale().encodeKey(key);
        if (bytes == null) {
            throw incomplete(
                    key,
                    "cannot be written in " + terminal.locale().charset() + ", the charset of the locale; "
                            + Decoding.UTF_8_ADVICE);
        } else if (key.indexOf(end) >= 0) {
            throw incomplete(key, end == '\n' ? "has a newline; use -0 or --json" : "has a NUL; use --json");
        }
        terminal.out().write(bytes);
        terminal.out().write(end);
    }

    private ParameterException incomplete(String key, String why) throws IOException {
        terminal.out().flush(); // or the last line could be the start of a key
        return misuse("the list is incomplete: the key " + Text.line(key) + " " + why);
    }
}
