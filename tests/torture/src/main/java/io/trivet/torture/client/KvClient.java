package io.trivet.torture.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client of one node. Each call sends exactly one request and never retries. If there is no response, the result is a
 * {@link Reply} that says so, not an exception. Safe for use by many threads.
 *
 * <p>The Java client does not serve here, because it retries, queues and times its calls. A checker must know the
 * outcome of each request, and a load generator can spend little CPU time on one.
 */
public final class KvClient implements RecordCalls {

    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1500);

    static {
        // The JDK's client retries a failed GET, and a failed connect. That would hide a request's outcome.
        System.setProperty("jdk.httpclient.redirects.retrylimit", "1");
        System.setProperty("jdk.httpclient.disableRetryConnect", "true");
    }

    private final HttpClient http;
    private final URI base;
    private final Duration grace;

    /** The bearer token; empty if the node requires none. */
    private final String token;

    /** A client of the node at {@code base}, such as {@code http://127.0.0.1:8001}, with a long grace period. */
    public KvClient(HttpClient http, URI base) {
        this(http, base, GRACE);
    }

    /**
     * A client of the node at {@code base}.
     *
     * @param grace how long to wait for a response after the server's own deadline
     */
    public KvClient(HttpClient http, URI base, Duration grace) {
        this(http, base, grace, "");
    }

    private KvClient(HttpClient http, URI base, Duration grace, String token) {
        this.http = http;
        this.base = base;
        this.grace = grace;
        this.token = token;
    }

    /** A copy that sends this token with each request, or no token if it is empty. */
    public KvClient with(String other) {
        return new KvClient(http, base, grace, other);
    }

    /** A copy that uses another port of the node. */
    public KvClient at(int port) {
        return new KvClient(http, URI.create(base.getScheme() + "://" + base.getHost() + ":" + port), grace, token);
    }

    /**
     * A client for single records of the same node, through etcd's API.
     *
     * @param succeeded runs for each successful response of that API
     */
    public RecordCalls byEtcdsApi(Runnable succeeded) {
        return new EtcdRecords(this, succeeded);
    }

    /** {@code POST} to a call of etcd's API. */
    public CompletableFuture<Reply> gatewayAsync(String path, Object body, @Nullable Duration timeout) {
        return send(post(path, body, timeout));
    }

    /** An HTTP/1.1 client to share between any number of {@link KvClient}s. Nodes are reached without a proxy. */
    public static HttpClient httpClient(Executor executor) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(DEFAULT_TIMEOUT)
                .executor(executor)
                .build();
    }

    /** Opens a connection over HTTP/2 to the same node, with the same token. */
    public RawHttp2 http2() throws IOException {
        return RawHttp2.connect(base, token);
    }

    /** {@code GET /v1/kv/key}. */
    @Override
    public CompletableFuture<Reply> getAsync(String key, ReadOptions options) {
        return send(read(path(key), options).GET());
    }

    /** {@code HEAD /v1/kv/key}. */
    public CompletableFuture<Reply> headAsync(String key, ReadOptions options) {
        return send(read(path(key), options).method("HEAD", BodyPublishers.noBody()));
    }

    /** {@code GET /v1/kv?prefix=}: the first page of a list. */
    public CompletableFuture<Reply> listAsync(String prefix, int limit, ReadOptions options) {
        return send(read(range(prefix) + "&limit=" + limit, options).GET());
    }

    /** {@code GET /v1/kv?prefix=} as NDJSON: a whole list, with a record on each line. */
    public CompletableFuture<Reply> streamAsync(String prefix, ReadOptions options) {
        return send(read(range(prefix), options)
                .header("Accept", "application/x-ndjson")
                .GET());
    }

    /** {@code GET /v1/kv?cursor=}: the next page of a list. */
    public CompletableFuture<Reply> nextPageAsync(String cursor, int limit, Duration timeout) {
        return send(timed("/v1/kv?cursor=" + KeyPath.encode(cursor) + "&limit=" + limit, timeout)
                .GET());
    }

    private static HttpRequest.Builder once(HttpRequest.Builder request, String idempotencyKey) {
        return request.header("Idempotency-Key", idempotencyKey);
    }

    /** {@code POST /v1/kv/prefix}: puts a value at a new key. */
    public CompletableFuture<Reply> appendAsync(String prefix, String value, String idempotencyKey, Duration timeout) {
        return send(once(timed(path(prefix), timeout), idempotencyKey).POST(BodyPublishers.ofString(value)));
    }

    /** {@code DELETE /v1/kv?prefix=}: deletes the first records of a prefix. */
    public CompletableFuture<Reply> deleteRangeAsync(
            String prefix, int limit, String idempotencyKey, Duration timeout) {
        return send(once(timed(range(prefix) + "&limit=" + limit, timeout), idempotencyKey)
                .DELETE());
    }

    /** {@code POST /v1/txn} with this body. */
    public CompletableFuture<Reply> transactAsync(Object transaction, String idempotencyKey, Duration timeout) {
        return postAsync("/v1/txn", transaction, idempotencyKey, timeout);
    }

    /** {@code POST /v1/locks/key}: takes a lock, and waits for it for a while. */
    public CompletableFuture<Reply> lockAsync(String key, Object body, String idempotencyKey, Duration timeout) {
        return postAsync("/v1/locks/" + KeyPath.encode(key), body, idempotencyKey, timeout);
    }

    /** {@code PUT /v1/locks/key?token=}: restarts a lock's TTL. */
    public CompletableFuture<Reply> renewLockAsync(String key, long token, String idempotencyKey, Duration timeout) {
        return send(lock(key, token, idempotencyKey, timeout).PUT(BodyPublishers.noBody()));
    }

    /** {@code DELETE /v1/locks/key?token=}: releases a lock. */
    public CompletableFuture<Reply> releaseAsync(String key, long token, String idempotencyKey, Duration timeout) {
        return send(lock(key, token, idempotencyKey, timeout).DELETE());
    }

    /** {@code DELETE /v1/locks/key?token=&after=}: releases a lock, and keeps others out for a time. */
    public CompletableFuture<Reply> releaseAsync(
            String key, long token, Duration after, String idempotencyKey, Duration timeout) {
        String path = "/v1/locks/" + KeyPath.encode(key) + "?token=" + token + "&after=" + after.toMillis() + "ms";
        return send(once(timed(path, timeout), idempotencyKey).DELETE());
    }

    private HttpRequest.Builder lock(String key, long token, String idempotencyKey, Duration timeout) {
        return once(timed("/v1/locks/" + KeyPath.encode(key) + "?token=" + token, timeout), idempotencyKey);
    }

    /** {@code POST} of a JSON body. */
    public CompletableFuture<Reply> postAsync(String path, Object body, String idempotencyKey, Duration timeout) {
        return send(once(post(path + "?timeout=" + timeout.toMillis() + "ms", body, timeout), idempotencyKey));
    }

    private HttpRequest.Builder read(String path, ReadOptions options) {
        String local = options.stale() ? withQuery(path, "consistency=stale") : path;
        String past = options.revision() > 0 ? withQuery(local, "revision=" + options.revision()) : local;
        HttpRequest.Builder request = timed(past, options.timeout());
        if (options.minRevision() > 0) {
            request.header("Kv-Min-Revision", Long.toString(options.minRevision()));
        }
        return request;
    }

    /** {@code PUT /v1/kv/key}. */
    @Override
    public CompletableFuture<Reply> putAsync(String key, String value, WriteOptions options) {
        return send(conditional(key, options).PUT(BodyPublishers.ofString(value)));
    }

    /** {@code DELETE /v1/kv/key}. {@link WriteOptions#ABSENT} is not a valid condition for it. */
    @Override
    public CompletableFuture<Reply> deleteAsync(String key, WriteOptions options) {
        return send(conditional(key, options).DELETE());
    }

    /** As {@link #getAsync}, but waits. */
    public Reply get(String key, ReadOptions options) {
        return getAsync(key, options).join();
    }

    /** A linearizable {@link #get}. */
    public Reply get(String key) {
        return get(key, ReadOptions.LINEARIZABLE);
    }

    /** As {@link #putAsync}, but waits. */
    public Reply put(String key, String value, WriteOptions options) {
        return putAsync(key, value, options).join();
    }

    /** As {@link #deleteAsync}, but waits. */
    public Reply delete(String key, WriteOptions options) {
        return deleteAsync(key, options).join();
    }

    /** {@code GET /get?key=}: a read in JSON. */
    public CompletableFuture<Reply> getMessageAsync(String key) {
        return send(request("/get?key=" + KeyPath.encode(key), null).GET());
    }

    /** {@code POST /set}: a write in JSON. */
    public CompletableFuture<Reply> setMessageAsync(String key, String value) {
        return send(post("/set", Map.of("key", key, "value", value), null));
    }

    /** {@code POST /v1/auth/tokens}: creates a token. */
    public CompletableFuture<Reply> createTokenAsync(Object token, Duration timeout) {
        return send(post("/v1/auth/tokens", token, timeout));
    }

    /** {@code POST /v1/cluster/leader}: asks for a transfer of leadership. */
    public Reply transferLeader(String to) {
        return send(post("/v1/cluster/leader", Map.of("to", to), null)).join();
    }

    /**
     * Starts a check in which all members read their files and compare their replicas. Returns the check's index; empty
     * if it did not start.
     */
    public Optional<Long> check() {
        return send(post("/v1/cluster/check", Map.of(), null)).join() instanceof Reply.Response response
                        && response.ok()
                ? Optional.of(response.json().path("index").asLong())
                : Optional.empty();
    }

    /** What {@code GET /v1/cluster} says of a member; a missing node when there is no response. */
    public JsonNode member(String id) {
        if (probe("/v1/cluster") instanceof Reply.Response response && response.ok()) {
            for (JsonNode member : response.json().path("members")) {
                if (member.path("id").asText().equals(id)) {
                    return member;
                }
            }
        }
        return MissingNode.getInstance();
    }

    /** {@code PUT /v1/cluster/members/{id}}: the member never votes from now on. */
    public Reply demote(String id) {
        return observe(id, true);
    }

    /** The reverse of {@link #demote}. */
    public Reply promote(String id) {
        return observe(id, false);
    }

    /** {@code POST /v1/cluster/members}. */
    public Reply add(String id, String raft, String address, boolean observer) {
        return post("/v1/cluster/members", Map.of("id", id, "raft", raft, "http", address, "observer", observer));
    }

    /** {@code POST} of a body as JSON to any path. */
    public Reply post(String path, Object body) {
        return send(post(path, body, null)).join();
    }

    /** {@code PUT} of a body as JSON to any path. */
    public Reply putJson(String path, Object body) {
        return send(withJson("PUT", path, body, null)).join();
    }

    /** Any call without a body. */
    public Reply call(String method, String path) {
        return send(request(path, null).method(method, BodyPublishers.noBody())).join();
    }

    /** {@code DELETE /v1/cluster/members/{id}}. */
    public Reply remove(String id) {
        return call("DELETE", "/v1/cluster/members/" + id);
    }

    private Reply observe(String id, boolean observes) {
        return putJson("/v1/cluster/members/" + id, Map.of("observer", observes));
    }

    /** Whether {@code /readyz} responds with 200 within the probe timeout. */
    public boolean ready() {
        return probe("/readyz").ok();
    }

    /** {@code GET /v1/cluster}; empty when there is no response within the probe timeout. */
    public Optional<ClusterView> cluster() {
        if (!(probe("/v1/cluster") instanceof Reply.Response response) || !response.ok()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Responses.cluster(response.body()));
        } catch (IOException e) {
            throw new UncheckedIOException("not a description of a cluster: " + response.text(), e);
        }
    }

    /**
     * A sample of {@code /metrics}; empty when it does not exist, or when there is no response within the probe
     * timeout.
     *
     * @param sample its name, with its labels if it has any, as in the output of {@code /metrics}
     */
    public OptionalDouble metric(String sample) {
        return probe("/metrics") instanceof Reply.Response response && response.ok()
                ? response.text()
                        .lines()
                        .filter(line -> line.startsWith(sample + " "))
                        .mapToDouble(line -> Double.parseDouble(line.substring(sample.length() + 1)))
                        .findFirst()
                : OptionalDouble.empty();
    }

    private Reply probe(String path) {
        return send(HttpRequest.newBuilder(base.resolve(path))
                        .timeout(PROBE_TIMEOUT)
                        .GET())
                .join();
    }

    private HttpRequest.Builder conditional(String key, WriteOptions options) {
        HttpRequest.Builder request = timed(path(key), options.timeout());
        if (options.condition() == WriteOptions.ABSENT) {
            request.header("If-None-Match", "*");
        } else if (options.condition() > 0) {
            request.header("If-Match", "\"" + options.condition() + "\"");
        }
        options.headers().forEach(request::header);
        return request;
    }

    private static String path(String key) {
        return "/v1/kv/" + KeyPath.encode(key);
    }

    private static String range(String prefix) {
        return "/v1/kv?prefix=" + KeyPath.encode(prefix);
    }

    private static String withQuery(String path, String parameter) {
        return path + (path.contains("?") ? "&" : "?") + parameter;
    }

    /** A request that passes its timeout, if it has one, to the server. */
    private HttpRequest.Builder timed(String path, @Nullable Duration timeout) {
        return request(timeout == null ? path : withQuery(path, "timeout=" + timeout.toMillis() + "ms"), timeout);
    }

    private HttpRequest.Builder post(String path, Object body, @Nullable Duration timeout) {
        return withJson("POST", path, body, timeout);
    }

    private HttpRequest.Builder withJson(String method, String path, Object body, @Nullable Duration timeout) {
        try {
            return request(path, timeout)
                    .header("Content-Type", "application/json")
                    .method(method, BodyPublishers.ofByteArray(Responses.json(body)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpRequest.Builder request(String path, @Nullable Duration timeout) {
        Duration server = timeout == null ? DEFAULT_TIMEOUT : timeout;
        return HttpRequest.newBuilder(base.resolve(path)).timeout(server.plus(grace));
    }

    private CompletableFuture<Reply> send(HttpRequest.Builder request) {
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.sendAsync(request.build(), BodyHandlers.ofByteArray())
                .handle((response, failure) -> failure == null ? Responses.of(response) : noResponse(failure));
    }

    private static Reply noResponse(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return new Reply.NoResponse(cause instanceof IOException io ? io : new IOException(cause));
    }
}
