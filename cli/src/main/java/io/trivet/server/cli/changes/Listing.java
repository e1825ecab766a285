package io.trivet.server.cli.changes;

import io.trivet.client.Compare;
import io.trivet.client.KeyValue;
import io.trivet.client.ListOptions;
import io.trivet.client.Page;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import java.util.Iterator;
import java.util.function.Consumer;

/** The records of a prefix at one revision. Holds one page of them at a time. */
final class Listing implements Iterator<Entry> {
    private static final int PAGE = 1000;

    private final TrivetClient client;
    private final Range range;
    private Page page;
    private Iterator<KeyValue> records;
    private long count;

    /** Lists the current records. */
    Listing(TrivetClient client, String prefix) {
        this(client, prefix, _ -> {});
    }

    Listing(TrivetClient client, String prefix, Consumer<ListOptions> moment) {
        this.client = client;
        range = prefix.isEmpty() ? Range.all() : Range.prefix(prefix);
        page = client.list(range, options -> moment.accept(options.limit(PAGE)));
        records = page.items().iterator();
    }

    @Override
    public boolean hasNext() {
        while (!records.hasNext() && page.hasMore()) {
            page = client.next(page);
            records = page.items().iterator();
        }
        return records.hasNext();
    }

    @Override
    public Entry next() {
        if (hasNext()) {
            count++;
        }
        return Entry.of(records.next());
    }

    long revision() {
        return page.revision();
    }

    /** Holds if the prefix still has exactly these records. All of them must have been read. */
    Compare unchanged() {
        return Compare.unchanged(range, revision(), count);
    }
}
