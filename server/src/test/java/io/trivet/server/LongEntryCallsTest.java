package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that arrive while the store deletes for longer than {@code limits.default_timeout}. They wait, as reads of keys do. */
@Tag("gate")
class LongEntryCallsTest {
    private record Call(String method, String path, String body, int status) {}

    private static final List<Call> CALLS = List.of(
            new Call("GET", "/v1/kv/absent", null, 404),
            new Call("GET", "/v1/snapshot", null, 200),
            new Call("GET", "/v1/leases", null, 200),
            new Call("GET", "/v1/watch?prefix=absent/&from=1&until=1", null, 200),
            new Call("POST", "/v3/lease/leases", "{}", 200),
            new Call("POST", "/v3/auth/role/list", "{}", 200),
            new Call("POST", "/v3/auth/user/list", "{}", 200));

    @Test
    void when_aDeletionOutlastsTheDefaultTimeout_then_everyCallWaitsForIt(@TempDir Path directory) throws Exception {
        try (TestNode node = TestNode.ready(directory, "limits.default_timeout=20ms", "raft.read_round_timeout=60s");
                var clients = Executors.newCachedThreadPool()) {
            for (int page = 0; page < 50; page++) {
                String prefix = "old/" + page + "/";
                String puts = IntStream.range(0, 1_000)
                        .mapToObj(i -> "{\"op\":\"put\",\"key\":\"" + prefix + i + "\",\"value\":\"\"}")
                        .collect(Collectors.joining(","));
                assertEquals(200, node.status("POST", "/v1/txn?timeout=60s", "{\"then\":[" + puts + "]}"));
            }
            CompletableFuture<?> deletion = node.sending("DELETE", "/v1/kv?prefix=old/&timeout=60s", null);

            List<? extends Future<?>> results = CALLS.stream()
                    .map(call -> clients.submit(() -> repeat(node, call, deletion)))
                    .toList();

            assertAll(results.stream().map(result -> result::get));
        }
    }

    private static void repeat(TestNode node, Call call, Future<?> until) {
        do {
            HttpResponse<String> response = node.send(call.method(), call.path(), call.body());
            if (response.statusCode() != 409) { // the last backup may not have been closed yet
                assertEquals(call.status(), response.statusCode(), call.path());
            }
        } while (!until.isDone());
    }
}
