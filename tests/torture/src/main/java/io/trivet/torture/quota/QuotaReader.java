package io.trivet.torture.quota;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.quota.Observation.Change;
import io.trivet.torture.quota.Observation.Item;
import io.trivet.torture.quota.Observation.Listing;
import io.trivet.torture.quota.Observation.Pages;
import io.trivet.torture.quota.Observation.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads the records, their quotas and their history. Each request is linearizable, and goes to any node. One thread uses it. */
final class QuotaReader {
    private static final String TIMEOUT = "timeout=1s";

    private final Supplier<KvClient> anyNode;
    private final Random random;
    private final Consumer<Observation> observed;

    /** The revision up to which it has read the history of the whole prefix. */
    private long position;

    QuotaReader(Supplier<KvClient> anyNode, Random random, Consumer<Observation> observed) {
        this.anyNode = anyNode;
        this.random = random;
        this.observed = observed;
    }

    void step() {
        switch (random.nextInt(5)) {
            case 0 -> list("", 0);
            case 1 -> readQuotas();
            case 2 -> readHistory("key", QuotaLoad.KEYS.get(random.nextInt(QuotaLoad.KEYS.size())));
            default ->
                readHistory("prefix", QuotaLoad.PREFIX).ifPresent(pages -> {
                    position = pages.newest();
                    pages.items().stream().limit(1).forEach(item -> list("&at=" + item.time(), item.revision()));
                });
        }
    }

    private void list(String past, long minRevision) {
        get("/v1/kv?" + TIMEOUT + "&prefix=" + QuotaLoad.PREFIX + past).ifPresent(response -> {
            Map<String, String> records = new HashMap<>();
            for (JsonNode item : response.json().path("items")) {
                records.put(item.path("key").asText(), item.path("value").asText());
            }
            observed.accept(new Listing(response.storeRevision(), minRevision, records));
        });
    }

    private void readQuotas() {
        get("/v1/quotas?" + TIMEOUT).ifPresent(response -> {
            List<Quota> quotas = new ArrayList<>();
            for (JsonNode quota : response.json().path("quotas")) {
                quotas.add(new Quota(
                        quota.path("prefix").asText(),
                        quota.path("max_bytes").asLong(),
                        quota.path("max_keys").asLong(),
                        quota.path("bytes").asLong(),
                        quota.path("keys").asLong()));
            }
            observed.accept(new Report(response.storeRevision(), quotas));
            list("&revision=" + response.storeRevision(), 0);
        });
    }

    /** Reads back beyond the position, so that several nodes show the same change. Empty if a request fails. */
    private Optional<Pages> readHistory(String parameter, String prefix) {
        List<Item> items = new ArrayList<>();
        String query = parameter + "=" + prefix;
        long newest = 0;
        long compacted = 0;
        while (true) {
            JsonNode page = get("/v1/history?" + TIMEOUT + "&limit=4&" + query)
                    .map(Reply.Response::json)
                    .orElse(null);
            if (page == null) {
                return Optional.empty();
            }
            page.path("items").forEach(item -> items.add(item(item)));
            newest = newest == 0 ? page.path("revision").asLong() : newest;
            compacted = Math.max(compacted, page.path("compacted_revision").asLong());
            boolean hasMore = page.path("more").asBoolean();
            if (!hasMore || (!items.isEmpty() && items.getLast().revision() <= position)) {
                long oldest = Math.max(compacted + 1, hasMore ? items.getLast().revision() : 0);
                Pages pages = new Pages(prefix, oldest, newest, items);
                observed.accept(pages);
                return Optional.of(pages);
            }
            query = "cursor=" + page.path("cursor").asText();
        }
    }

    private static Item item(JsonNode item) {
        return new Item(
                item.path("revision").asLong(),
                item.path("time").asText(),
                new Change(
                        item.path("key").asText(),
                        item.path("value").asText(),
                        item.path("author").asText()));
    }

    private Optional<Reply.Response> get(String path) {
        return anyNode.get().call("GET", path) instanceof Reply.Response response && response.ok()
                ? Optional.of(response)
                : Optional.empty();
    }
}
