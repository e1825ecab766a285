package io.trivet.bench.crowd;

import static io.trivet.bench.crowd.Keys.LARGE;
import static io.trivet.bench.crowd.Keys.POD;
import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.Unchecked;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The groups that use Trivet's HTTP API. They prepare their keys over gRPC. */
final class HttpClients {
    static final Map<String, Group.Kind> KINDS = Map.ofEntries(
            kind("http-deletion", HttpClients::watchDeletion),
            kind("http-events", HttpClients::watchLargeValue),
            kind("http-lists", HttpClients::list),
            kind("http-gets", HttpClients::getLargeValue),
            kind("http-puts", HttpClients::putLargeValues),
            kind("http-contenders", HttpClients::contendForLargeLock),
            kind("http-waiters", HttpClients::waitForLocks),
            kind("http-backups", HttpClients::backUp));

    private final Group group;
    private final Crowd crowd;
    private final Keys keys;

    private HttpClients(Group group) {
        this.group = group;
        this.crowd = group.crowd();
        this.keys = group.keys();
    }

    private static Map.Entry<String, Group.Kind> kind(String name, Consumer<HttpClients> clients) {
        return Map.entry(name, group -> clients.accept(new HttpClients(group)));
    }

    private void watchDeletion() {
        int records = 100 * group.upTo(40);
        String watch = watchAfter(keys.fill(records, POD)) + "&previous=true";
        CompletableFuture<Void> watchers =
                crowd.start(group.upTo(3), i -> http(false).get(watch, (long) records * POD));
        keys.deleteAll();
        watchers.join();
    }

    private void watchLargeValue() {
        String watch = watchAfter(keys.put("value", 0));
        CompletableFuture<Void> watchers =
                crowd.start(group.upTo(100), i -> http(i % 20 == 0).get(watch, LARGE));
        keys.put("value", LARGE);
        watchers.join();
    }

    private String watchAfter(long revision) {
        return "/v1/watch?limit=1&prefix=" + keys.prefix + "&from=" + (revision + 1);
    }

    private void list() {
        int records = 300;
        keys.fill(records, POD);
        crowd.run(group.upTo(100), i -> http(i % 9 == 0).get("/v1/kv?prefix=" + keys.prefix, (long) records * POD));
    }

    private void getLargeValue() {
        keys.put("value", LARGE);
        crowd.run(group.upTo(150), i -> http(i % 29 == 0).get("/v1/kv/" + keys.prefix + "value", LARGE));
    }

    private void putLargeValues() {
        int puts = group.upTo(10);
        byte[] value = new byte[LARGE];
        crowd.run(puts, i -> http(i % 3 == 0).send("PUT", "/v1/kv/" + keys.prefix + i, value, 201, 0));
        assertEquals(puts, keys.count());
    }

    /** Each receives the holder's value, and none retries. Some wait first, and some bring as large a value. */
    private void contendForLargeLock() {
        String path = "/v1/locks/" + keys.prefix + "lock";
        byte[] large = bytes("{\"ttl\":\"600s\",\"wait\":\"2s\",\"value\":\"" + "x".repeat(LARGE) + "\"}");
        Unchecked.run(() -> http(false).send("POST", path, large, 200, 0));
        AtomicInteger served = new AtomicInteger();
        crowd.run(group.upTo(600), i -> {
            byte[] body =
                    i % 10 == 1 ? large : bytes(i % 2 == 0 ? "{\"ttl\":\"60s\"}" : "{\"ttl\":\"60s\",\"wait\":\"2s\"}");
            if (http(false).attempt("POST", path, body, 409, LARGE)) {
                served.incrementAndGet();
            }
        });
        if (served.get() == 0) {
            throw new IllegalStateException("all were refused");
        }
    }

    /** Each gets one of 50 locks in its turn. */
    private void waitForLocks() {
        crowd.run(group.upTo(500), i -> {
            String key = keys.prefix + i % 50;
            http(false).send("POST", "/v1/locks/" + key, bytes("{\"ttl\":\"600s\",\"wait\":\"60s\"}"), 200, 0);
            keys.release(key);
        });
    }

    private void backUp() {
        keys.fill(300, POD);
        crowd.run(group.upTo(3), i -> http(i == 0).get("/v1/snapshot", 1_000));
    }

    private Http http(boolean isSlow) {
        return new Http(crowd, group.address(isSlow));
    }
}
