package io.trivet.server.memory;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * What a measured node stores, so that responses are long. Long keys consist of a control character, which takes six
 * bytes in JSON.
 */
final class Contents {
    /** The lease of the records under {@code long/}, which have long keys. */
    static final long LEASE_OF_LONG_KEYS = 1;

    /** The lease of the records under {@code many/}, which are short. */
    static final long LEASE_OF_MANY_KEYS = 2;

    static final long EMPTY_LEASE = 3;

    /** The name of one of etcd's locks that is held. */
    static final String LONG_LOCK = "l".repeat(32_700);

    private static final int LEASES = 2_000;

    private static final String LONG = "\u0001".repeat(31_990);

    private final HttpClient client;
    private final URI node;

    private Contents(HttpClient client, URI node) {
        this.client = client;
        this.node = node;
    }

    /**
     * What the store has chosen.
     *
     * @param userId of the user {@code mighty}, which has long permissions
     * @param secret of a token with many permissions
     */
    record Accounts(String userId, String secret) {}

    static Accounts fill(URI node) throws IOException {
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            Contents contents = new Contents(client, node);
            contents.records();
            return contents.accounts();
        }
    }

    private void records() {
        post("/v3/lease/grant", LEASES, i -> "{'ID':" + (i + 1) + ",'TTL':86400}");
        String value = base64("\u0001".repeat(Loads.VALUE_BYTES));
        post("/v3/kv/put", 6, i -> "{'key':'" + base64("big/" + i) + "','value':'" + value + "'}");
        post("/v3/kv/put", 1, i -> "{'key':'" + base64("elected/1") + "','value':'" + value + "'}");
        post("/v3/kv/txn", 24, i -> puts(50, j -> "long/" + (1000 + 50 * i + j) + "/" + LONG, LEASE_OF_LONG_KEYS));
        post("/v3/kv/txn", 50, i -> puts(1000, j -> "many/" + i + "/" + j, LEASE_OF_MANY_KEYS));
        post("/v3/kv/txn", 1, i -> puts(100, j -> "locks/" + j + LONG + "/3", EMPTY_LEASE));
        post("/v3/kv/txn", 1, i -> puts(1, j -> LONG_LOCK + "/3", EMPTY_LEASE));
        post("/v1/locks/held", 1, i -> "{'ttl':'24h'}");
    }

    private static String puts(int count, IntFunction<String> key, long lease) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{'request_put':{'key':'" + base64(key.apply(i)) + "','lease':" + lease + "}}")
                .collect(joining(",", "{'success':[", "]}"));
    }

    private Accounts accounts() throws IOException {
        post("/v3/auth/user/add", 1, i -> "{'name':'mighty','options':{'no_password':true}}");
        String id = new ObjectMapper()
                .readTree(send("GET", "/v1/auth/tokens", "").join().body())
                .at("/tokens/0/id")
                .asText();
        post("/v3/auth/role/add", 1, i -> "{'name':'mighty'}");
        post("/v3/auth/user/grant", 1, i -> "{'user':'mighty','role':'mighty'}");
        post("/v3/auth/role/grant", 30, i -> "{'name':'mighty','perm':{'key':'" + base64(i + LONG) + "'}}");
        post("/v3/auth/role/add", 100, i -> "{'name':'" + i + "r".repeat(70_000) + "'}");
        post("/v3/auth/user/add", 300, i -> "{'name':'" + i + "u".repeat(4_000) + "','options':{'no_password':true}}");
        post("/v3/auth/user/add", 1, i -> "{'name':'root','password':'secret'}");
        post("/v3/auth/user/grant", 1, i -> "{'user':'root','role':'root'}");
        post("/v3/auth/enable", 1, i -> "{}"); // or etcd's snapshots are refused
        String token = Loads.permissions("\\u0001".repeat(100));
        post("/v1/auth/tokens", 300, i -> token);
        String created = send(
                        "POST",
                        "/v1/auth/tokens",
                        Loads.permissions("p".repeat(600)).replace('\'', '"'))
                .join()
                .body();
        return new Accounts(
                id, new ObjectMapper().readTree(created).get("token").asText());
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends requests, a few at a time. An apostrophe stands for a quotation mark. */
    private void post(String path, int count, IntFunction<String> body) {
        for (int first = 0; first < count; first += 8) {
            List<CompletableFuture<HttpResponse<String>>> responses = IntStream.range(first, Math.min(count, first + 8))
                    .mapToObj(i -> send("POST", path, body.apply(i).replace('\'', '"')))
                    .toList();
            for (CompletableFuture<HttpResponse<String>> response : responses) {
                if (response.join().statusCode() >= 300) {
                    throw new AssertionError(path + ": " + response.join().body());
                }
            }
        }
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(node.resolve(path))
                .header("Authorization", "Bearer " + Meter.ROOT_TOKEN)
                .method(method, BodyPublishers.ofString(body))
                .build();
        return client.sendAsync(request, BodyHandlers.ofString());
    }
}
