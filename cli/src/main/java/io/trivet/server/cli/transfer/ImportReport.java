package io.trivet.server.cli.transfer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.trivet.client.Keys;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** What an import prints: the number of records with each outcome, and in a dry run their keys before that. Not thread-safe. */
final class ImportReport {
    /** What becomes of a record. */
    enum Outcome {
        NEW("new"),
        CHANGED("changed"),
        SAME("the same"),
        /** Its key exists with another value, which is kept. */
        KEPT("kept"),
        /** It is deliberately skipped. */
        LEFT_OUT("left out"),
        /** The cluster has rejected it. */
        REFUSED("refused");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        private String json() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Terminal terminal;
    private final boolean isDryRun;
    private final boolean isJson;
    private final Multiset<Outcome> counts = EnumMultiset.create(Outcome.class);
    private boolean hasKeys;

    ImportReport(Terminal terminal, boolean isDryRun, boolean isJson) {
        this.terminal = terminal;
        this.isDryRun = isDryRun;
        this.isJson = isJson;
    }

    void add(FileRecord record, Outcome outcome) throws IOException {
        counts.add(outcome);
        if (!isDryRun || outcome == Outcome.SAME) {
            return;
        }
        if (isJson) {
            ObjectNode json = JsonNodeFactory.instance.objectNode().put("outcome", outcome.json());
            RecordJson.put(json, "key", Keys.bytes(record.key()));
            terminal.printJson((hasKeys ? "," : "{\"keys\":[") + json); // one object, without holding all keys
        } else {
            terminal.println(outcome.text + "\t" + Text.line(record.key()));
        }
        hasKeys = true;
        if (terminal.isInteractive()) { // so that no line of progress lands within it
            terminal.out().flush();
        }
    }

    int count(Outcome outcome) {
        return counts.count(outcome);
    }

    boolean hasWritten() {
        return !isDryRun && count(Outcome.NEW) + count(Outcome.CHANGED) > 0;
    }

    /** The counts, in words. */
    String summary() {
        return Arrays.stream(Outcome.values())
                .filter(outcome -> outcome.compareTo(Outcome.SAME) <= 0 || count(outcome) > 0)
                .map(outcome -> count(outcome) + " " + outcome.text)
                .collect(Collectors.joining(", "));
    }

    void finish() throws IOException {
        if (!isJson) {
            terminal.println((isDryRun ? "dry run: " : "") + summary());
            return;
        }
        String start = hasKeys ? "]," : isDryRun ? "{\"keys\":[]," : "{";
        terminal.println(Arrays.stream(Outcome.values())
                .map(outcome -> ",\"" + outcome.json() + "\":" + count(outcome))
                .collect(Collectors.joining("", start + "\"dry_run\":" + isDryRun, "}")));
    }
}
