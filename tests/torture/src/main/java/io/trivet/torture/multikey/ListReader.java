package io.trivet.torture.multikey;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.Reply;
import io.trivet.torture.multikey.Call.Listing;
import java.util.ArrayList;
import java.util.List;

/** Lists records, in pages or as a stream, and records what there was. */
final class ListReader {

    private final Session session;

    ListReader(Session session) {
        this.session = session;
    }

    /**
     * Lists the records of a prefix, each page through another node.
     *
     * @return empty if there was no response
     */
    List<Item> pages(String prefix, int limit, ReadOptions options) {
        long start = System.nanoTime();
        List<Item> items = new ArrayList<>();
        Reply reply = session.node()
                .client()
                .listAsync(prefix, limit, options.within(session.timeout()))
                .join();
        long revision = 0;
        for (int pages = 1;
                !session.isCompacted(reply, Math.max(revision, options.revision()))
                        && reply instanceof Reply.Response response
                        && session.isExpected(response);
                pages++) {
            if (revision != 0 && revision != response.storeRevision()) {
                session.complain("a page of another revision than the one before", response.toString());
            }
            revision = response.storeRevision();
            JsonNode page = response.json();
            page.path("items").forEach(item -> items.add(item(item)));
            if (!page.path("more").asBoolean()) {
                session.recordResponse(session.node(), new Listing(prefix, options, pages, items), revision, start);
                return List.copyOf(items);
            }
            session.changeNode();
            reply = session.node()
                    .client()
                    .nextPageAsync(page.path("cursor").asText(), limit, session.timeout())
                    .join();
        }
        return List.of();
    }

    /** Lists everything as a stream, and records the accounts and the queue. */
    void stream(ReadOptions options) {
        long start = System.nanoTime();
        Reply reply = session.node()
                .client()
                .streamAsync("", options.within(session.timeout()))
                .join();
        if (!(reply instanceof Reply.Response response) || !session.isExpected(response)) {
            return;
        }
        if (!response.text().endsWith("\n")) {
            session.complain("a stream that was cut off and looks complete", response.toString());
            return;
        }
        List<JsonNode> lines = response.lines();
        JsonNode last = lines.get(lines.size() - 1);
        if (last.has("problem")) {
            return;
        }
        List<JsonNode> records = lines.subList(0, lines.size() - 1);
        boolean isWhole = last.path("end").asBoolean()
                && last.path("count").asLong() == records.size()
                && last.path("revision").asLong() == response.storeRevision();
        if (!isWhole) {
            session.complain("a stream of " + records.size() + " records with a wrong end", response + " " + last);
            return;
        }
        List<Item> items = records.stream()
                .map(ListReader::item)
                .filter(item -> item.key().startsWith(Keys.BANK) || item.key().startsWith(Keys.QUEUE))
                .toList();
        session.recordResponse(
                session.node(), new Listing("", options, Listing.STREAM, items), response.storeRevision(), start);
    }

    private static Item item(JsonNode item) {
        return new Item(
                item.path("key").asText(),
                item.path("value").asText(),
                item.path("mod_revision").asLong());
    }
}
