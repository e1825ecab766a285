package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.admin.ClusterHistory;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.LeaseStatus;
import io.trivet.client.admin.LockList;
import io.trivet.client.admin.LogLevels;
import io.trivet.client.admin.LogPage;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Quota;
import io.trivet.client.admin.StoreUsage;
import io.trivet.client.admin.Takeover;
import io.trivet.client.admin.Token;
import io.trivet.client.http.Call;
import io.trivet.client.http.Call.Kind;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.Callbacks;
import io.trivet.client.http.Download;
import io.trivet.client.http.LogPageParser;
import io.trivet.client.http.Transport;
import io.trivet.client.http.wire.BodyBuffer;
import io.trivet.client.http.wire.BodyStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The calls of {@link TrivetClient} as futures, except {@code stream}, {@code lock} and the recipes. That class describes them. Thread-safe.
 *
 * <pre>{@code
 * client.async().get("config/db").thenAccept(db -> reload(db));
 * }</pre>
 *
 * <p>A future fails with a {@link TrivetException}. Cancelling it cancels its call, but a write may still be applied. At most 256 calls run
 * at a time, and 10,000 more are queued. Further ones fail at once.
 *
 * <p>Futures complete on the client's callback threads, so their dependent actions may block. That never delays a renewal or a blocking
 * call. While 256 callbacks and listeners block, further futures and watches wait for one of them, or for the 256 threads that are added
 * after each second in which none finishes.
 */
public final class AsyncTrivetClient {
    private static final String RECORDS = "/v1/kv";

    /** A node takes a POST to a prefix with such an end for a mistaken PUT. A transaction can append to any prefix. */
    private static final Pattern WORD_END = Pattern.compile("[\\p{L}\\p{M}\\p{N}]\\z");

    private static final String ARCHIVE = "/v1/archive";
    private static final String CLUSTER = "/v1/cluster";
    private static final String TAKEOVER = CLUSTER + "/takeover";
    private static final String LOG_LEVEL = "/v1/log-level";
    private static final String LEASES = "/v1/leases";
    private static final String LOCKS = "/v1/locks";
    private static final String HISTORY = "/v1/history";
    private static final String QUOTAS = "/v1/quotas";
    private static final String SNAPSHOT = "/v1/snapshot";
    private static final String REQUIREMENT = "/v1/auth/requirement";
    private static final String TOKENS = "/v1/auth/tokens";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String BYTES = "application/octet-stream";

    /** A node aborts a scan of its store after 60 s at the latest. */
    private static final Duration SCAN = Duration.ofSeconds(65);

    /** Enough time for a node to compute the digests of a very large store. */
    private static final Duration DIGESTS = Duration.ofMinutes(10);

    private final Transport transport;
    private final Duration timeout;
    private final @Nullable Callbacks callbacks;

    /** @param callbacks completes the futures; null leaves that to the workers, for futures that the program never gets */
    AsyncTrivetClient(Transport transport, Duration timeout, @Nullable Callbacks callbacks) {
        this.transport = transport;
        this.timeout = timeout;
        this.callbacks = callbacks;
    }

    /**
     * Starts a call. All calls go through this method.
     *
     * @param discard releases a result that its caller no longer waits for
     */
    private <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call, Consumer<T> discard) {
        if (callbacks == null) {
            return call.get();
        } else if (callbacks.isFull()) {
            return CompletableFuture.failedFuture(
                    new TrivetException("too many results of this client wait for its blocked callbacks"));
        }
        return callbacks.deliver(call.get(), discard);
    }

    private <T> CompletableFuture<T> exchange(Call call, Function<CallResult, T> result) {
        return start(() -> transport.send(call, result), unwanted -> {});
    }

    static <T> T filled(T options, Consumer<? super T> choice) {
        choice.accept(options);
        return options;
    }

    private static CallResult ok(CallResult response) {
        if (response.status() != 200) {
            throw TrivetException.of(response);
        }
        return response;
    }

    private Call reading(String path) {
        return new Call(Kind.READ, "GET", path, timeout);
    }

    /** Sends a call whose response is JSON. */
    private <T> CompletableFuture<T> send(Call call, Function<JsonNode, T> result) {
        return exchange(call, response -> result.apply(Json.body(done(response))));
    }

    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return get(key, o -> {});
    }

    public CompletableFuture<Optional<KeyValue>> get(String key, Consumer<GetOptions> options) {
        GetOptions chosen = filled(new GetOptions(), options);
        KeyValue known = chosen.known();
        if (known != null && !Arrays.equals(Keys.bytes(known.key()), Keys.bytes(key))) {
            throw new IllegalArgumentException("the known record is that of " + known.key() + ", not of " + key);
        }
        Call call = recordRead(key, chosen);
        chosen.addConditionsTo(call);
        if (known == null || known.value().length > 0) {
            return exchange(
                    call, response -> response.status() == 304 ? Optional.ofNullable(known) : found(key, response));
        }
        Call again = recordRead(key, chosen);
        return start(() -> getWithValue(key, call, again), unwanted -> {});
    }

    /** An empty known record may be from a list or watch of only keys. So after a 304 the value is read all the same. */
    private CompletableFuture<Optional<KeyValue>> getWithValue(String key, Call conditional, Call plain) {
        CompletableFuture<CallResult> first = transport.send(conditional);
        CompletableFuture<Optional<KeyValue>> result = first.thenCompose(
                        response -> response.status() == 304 ? transport.send(plain) : first)
                .thenApply(response -> found(key, response));
        result.whenComplete((done, failure) -> first.cancel(false));
        return result;
    }

    private Call recordRead(String key, GetOptions options) {
        Call call = new Call(Kind.READ, "GET", RECORDS + "/" + Json.path(key), options.timeoutOr(timeout));
        options.addTo(call);
        return call;
    }

    private static Optional<KeyValue> found(String key, CallResult response) {
        return response.code().equals("key_not_found") ? Optional.empty() : Optional.of(Json.record(key, ok(response)));
    }

    public CompletableFuture<Long> put(String key, String value) {
        return put(key, value, o -> {});
    }

    public CompletableFuture<Long> put(String key, String value, Consumer<WriteOptions> options) {
        return put(key, Keys.bytes(value), TEXT, options);
    }

    public CompletableFuture<Long> put(String key, byte[] value) {
        return put(key, value, o -> {});
    }

    public CompletableFuture<Long> put(String key, byte[] value, Consumer<WriteOptions> options) {
        return put(key, value.clone(), BYTES, options);
    }

    private CompletableFuture<Long> put(String key, byte[] value, String type, Consumer<WriteOptions> options) {
        WriteOptions chosen = filled(new WriteOptions(), options).contentTypeOr(type);
        Call call = write("PUT", RECORDS + "/" + Json.path(key), chosen).body(value);
        return exchange(call, response -> done(response).number("ETag"));
    }

    public CompletableFuture<String> append(String prefix, String value) {
        return append(prefix, value, o -> {});
    }

    public CompletableFuture<String> append(String prefix, String value, Consumer<WriteOptions> options) {
        return append(prefix, Keys.bytes(value), TEXT, options);
    }

    public CompletableFuture<String> append(String prefix, byte[] value) {
        return append(prefix, value, o -> {});
    }

    public CompletableFuture<String> append(String prefix, byte[] value, Consumer<WriteOptions> options) {
        return append(prefix, value.clone(), BYTES, options);
    }

    private CompletableFuture<String> append(String prefix, byte[] value, String type, Consumer<WriteOptions> options) {
        WriteOptions chosen = filled(new WriteOptions(), options).contentTypeOr(type);
        if (WORD_END.matcher(prefix).find()) {
            Operation<String> append = Operation.append(prefix, value, chosen::moveRecordOptionsTo);
            Transaction one = Transaction.when().then(append);
            return exchange(
                    write("POST", "/v1/txn", chosen).body(one.json()),
                    response -> new TransactionResult(one, Json.body(done(response))).get(append));
        }
        Call call = write("POST", RECORDS + "/" + Json.path(prefix), chosen).body(value);
        return exchange(call, response -> {
            String location = done(response).headers().firstValue("Location").orElse("");
            return Json.key(location.substring(RECORDS.length() + 1));
        });
    }

    public CompletableFuture<Boolean> delete(String key) {
        return delete(key, o -> {});
    }

    public CompletableFuture<Boolean> delete(String key, Consumer<WriteOptions> options) {
        WriteOptions chosen = filled(new WriteOptions(), options);
        return exchange(
                write("DELETE", RECORDS + "/" + Json.path(key), chosen),
                response -> done(response).number("Kv-Deleted") > 0);
    }

    public CompletableFuture<Long> delete(Range range) {
        return delete(range, o -> {});
    }

    public CompletableFuture<Long> delete(Range range, Consumer<WriteOptions> options) {
        return deleted(deletion(range, options));
    }

    public CompletableFuture<Long> deleteFirst(int records, Range range) {
        return deleteFirst(records, range, o -> {});
    }

    public CompletableFuture<Long> deleteFirst(int records, Range range, Consumer<WriteOptions> options) {
        return deleted(deletion(range, options).query("limit", String.valueOf(records)));
    }

    private Call deletion(Range range, Consumer<WriteOptions> options) {
        Call call = write("DELETE", RECORDS, filled(new WriteOptions(), options));
        range.forEach((name, bound) -> call.query(name, Keys.bytes(bound)));
        return call;
    }

    private CompletableFuture<Long> deleted(Call call) {
        return exchange(call, response -> done(response).number("Kv-Deleted"));
    }

    private Call write(String method, String path, WriteOptions options) {
        Kind kind = options.hasKey(transport.repeats()) ? Kind.REPEATABLE_WRITE : Kind.WRITE;
        Call call = new Call(kind, method, path, options.timeoutOr(timeout));
        options.addTo(call, transport.repeats());
        return call;
    }

    private static CallResult done(CallResult response) {
        if (response.status() < 200 || response.status() >= 300) {
            throw TrivetException.of(response);
        }
        return response;
    }

    public CompletableFuture<Page> list(Range range) {
        return list(range, o -> {});
    }

    public CompletableFuture<Page> list(Range range, Consumer<ListOptions> options) {
        return list(range, options, AsyncTrivetClient::page);
    }

    /** Returns the first page of a list, and which of its records are locks. A tool that copies records should skip those. */
    public CompletableFuture<Page.WithLocks> listWithLocks(Range range) {
        return listWithLocks(range, o -> {});
    }

    /** Returns the first page of a list with options, and which of its records are locks. */
    public CompletableFuture<Page.WithLocks> listWithLocks(Range range, Consumer<ListOptions> options) {
        return list(range, options, AsyncTrivetClient::pageWithLocks);
    }

    private <T> CompletableFuture<T> list(
            Range range, Consumer<ListOptions> options, BiFunction<JsonNode, String, T> parser) {
        ListOptions chosen = filled(new ListOptions(), options);
        Call call = rangeRead(RECORDS, range, chosen);
        int limit = chosen.limit();
        return readPage(call, limit, parser);
    }

    /** {@link Page#next} is {@code LIMIT[@INCARNATION]:CURSOR}. The parser receives what precedes the cursor. */
    private <T> CompletableFuture<T> readPage(Call call, int limit, BiFunction<JsonNode, String, T> parser) {
        return exchange(
                call, response -> parser.apply(Json.body(ok(response)), limit + "@" + response.incarnation() + ":"));
    }

    private Call rangeRead(String path, Range range, ReadOptions<?> options) {
        Call call = new Call(Kind.READ, "GET", path, options.timeoutOr(timeout));
        range.forEach((name, bound) -> call.query(name, Keys.bytes(bound)));
        options.addTo(call);
        return call;
    }

    public CompletableFuture<Page> next(Page page) {
        return next(RECORDS, page.next(), AsyncTrivetClient::page);
    }

    /** Returns the next page of {@link #listWithLocks}. */
    public CompletableFuture<Page.WithLocks> nextWithLocks(Page page) {
        return next(RECORDS, page.next(), AsyncTrivetClient::pageWithLocks);
    }

    private <T> CompletableFuture<T> next(
            String path, @Nullable String cursor, BiFunction<JsonNode, String, T> parser) {
        if (cursor == null) {
            throw new IllegalArgumentException("this is the last page");
        }
        String[] next = cursor.split(":", 2);
        String[] head = next[0].split("@", 2);
        int limit = Integer.parseInt(head[0]);
        Call call = reading(path).query("cursor", next[1]).boundTo(head.length > 1 ? head[1] : "", "compacted");
        return readPage(limit == 0 ? call : call.query("limit", head[0]), limit, parser);
    }

    private static Page.WithLocks pageWithLocks(JsonNode json, String beforeCursor) {
        Set<String> locks = new HashSet<>();
        for (JsonNode item : json.path("items")) {
            if (item.path("lock").asBoolean()) {
                locks.add(Json.key(item, "key"));
            }
        }
        return new Page.WithLocks(page(json, beforeCursor), locks);
    }

    private static Page page(JsonNode json, String beforeCursor) {
        String cursor = json.path("cursor").textValue();
        return new Page(
                json.path("revision").asLong(),
                Json.records(json.path("items")),
                Json.keys(json, "prefixes"),
                cursor == null ? null : beforeCursor + cursor);
    }

    public CompletableFuture<History> history(String key) {
        return history(key, o -> {});
    }

    public CompletableFuture<History> history(String key, Consumer<HistoryOptions> options) {
        return history("key", key, options);
    }

    public CompletableFuture<History> historyOfPrefix(String prefix) {
        return historyOfPrefix(prefix, o -> {});
    }

    public CompletableFuture<History> historyOfPrefix(String prefix, Consumer<HistoryOptions> options) {
        return history("prefix", prefix, options);
    }

    private CompletableFuture<History> history(String parameter, String keys, Consumer<HistoryOptions> options) {
        HistoryOptions chosen = filled(new HistoryOptions(), options);
        Call call = new Call(Kind.READ, "GET", HISTORY, chosen.timeoutOr(timeout)).query(parameter, Keys.bytes(keys));
        chosen.addTo(call);
        return readPage(call, chosen.limit(), Json::history);
    }

    public CompletableFuture<History> next(History page) {
        return next(HISTORY, page.next(), Json::history);
    }

    public CompletableFuture<Long> count(Range range) {
        return count(range, o -> {});
    }

    public CompletableFuture<Long> count(Range range, Consumer<ReadOptions<?>> options) {
        Call call = rangeRead(RECORDS, range, filled(new GetOptions(), options)).query("count_only", "true");
        return exchange(call, response -> Json.body(ok(response)).path("count").asLong());
    }

    public CompletableFuture<TransactionResult> transact(Transaction transaction) {
        return transact(transaction, o -> {});
    }

    public CompletableFuture<TransactionResult> transact(Transaction transaction, Consumer<WriteOptions> options) {
        Call call =
                write("POST", "/v1/txn", filled(new WriteOptions(), options)).body(transaction.json());
        return exchange(call, response -> new TransactionResult(transaction, Json.body(done(response))));
    }

    public CompletableFuture<String> transact(byte[] json) {
        return transact(json, o -> {});
    }

    public CompletableFuture<String> transact(byte[] json, Consumer<WriteOptions> options) {
        Call call =
                write("POST", "/v1/txn", filled(new WriteOptions(), options)).body(json.clone());
        return exchange(call, response -> new String(done(response).body(), StandardCharsets.UTF_8));
    }

    /** Starts a watch. The future completes once the watch is established, so that it sees all later writes. */
    public CompletableFuture<Watch> watch(Range range, Consumer<WatchEvent> listener) {
        return watch(range, o -> {}, listener);
    }

    public CompletableFuture<Watch> watch(Range range, Consumer<WatchOptions> options, Consumer<WatchEvent> listener) {
        WatchOptions chosen = filled(new WatchOptions(), options).copy();
        return start(() -> Watch.open(transport, range, chosen, timeout, listener), Watch::close);
    }

    public CompletableFuture<Lease> lease(Duration ttl) {
        return start(() -> Lease.grant(transport, ttl, timeout), Lease::end);
    }

    public CompletableFuture<List<LeaseStatus>> leases() {
        return read(LEASES, json -> AdminJson.all(json.path("leases"), AdminJson::lease));
    }

    public CompletableFuture<Optional<LeaseStatus>> leaseStatus(String id) {
        return find(LEASES, id, "lease_not_found", AdminJson::lease);
    }

    public CompletableFuture<Boolean> renewLease(String id) {
        Call call = new Call(Kind.REPEATABLE_WRITE, "POST", LEASES + "/" + Json.path(id) + "/keepalive", timeout);
        return exchange(call, response -> wasThere(response, "lease_not_found"));
    }

    public CompletableFuture<Boolean> endLease(String id) {
        Call call = write("DELETE", LEASES + "/" + Json.path(id), new WriteOptions());
        return exchange(call, response -> wasThere(response, "lease_not_found"));
    }

    /** @param otherwise the error code that says that there was nothing to revoke or renew */
    private static boolean wasThere(CallResult response, String otherwise) {
        return !response.code().equals(otherwise) && done(response).status() > 0;
    }

    private <T> CompletableFuture<T> read(String path, Function<JsonNode, T> result) {
        return exchange(reading(path), response -> result.apply(Json.body(ok(response))));
    }

    private <T> CompletableFuture<Optional<T>> find(
            String path, String id, String missing, Function<JsonNode, T> result) {
        return exchange(
                reading(path + "/" + Json.path(id)),
                response -> response.code().equals(missing)
                        ? Optional.empty()
                        : Optional.of(result.apply(Json.body(ok(response)))));
    }

    /** Waits for a lock for at most this time. Cancelling the future leaves the queue, or releases the lock if it was just granted. */
    public CompletableFuture<Optional<Lock>> tryLock(String key, Duration wait) {
        return tryLock(key, wait, o -> {});
    }

    public CompletableFuture<Optional<Lock>> tryLock(String key, Duration wait, Consumer<LockOptions> options) {
        LockOptions chosen = filled(new LockOptions(), options).copy();
        return start(
                new LockRequest(transport, key, chosen, wait, timeout)::send, lock -> lock.ifPresent(Lock::release));
    }

    public CompletableFuture<LockList> locks(Range range) {
        return locks(range, o -> {});
    }

    public CompletableFuture<LockList> locks(Range range, Consumer<ListOptions> options) {
        return send(rangeRead(LOCKS, range, filled(new ListOptions(), options)), AdminJson::locks);
    }

    public CompletableFuture<StoreUsage> usage(String prefix) {
        return usage(prefix, 2, 20);
    }

    public CompletableFuture<StoreUsage> usage(String prefix, int depth, int limit) {
        return usage(prefix, depth, limit, o -> {});
    }

    public CompletableFuture<StoreUsage> usage(String prefix, int depth, int limit, Consumer<ReadOptions<?>> options) {
        GetOptions chosen = filled(new GetOptions(), options);
        Call call = new Call(Kind.READ, "GET", "/v1/usage", chosen.timeoutOr(timeout))
                .query("prefix", Keys.bytes(prefix))
                .query("depth", String.valueOf(depth))
                .query("limit", String.valueOf(limit))
                .preparedIn(chosen.timeoutOr(SCAN))
                .withoutTimeoutParameter();
        chosen.addTo(call);
        return send(call, AdminJson::usage);
    }

    public CompletableFuture<List<Quota>> quotas() {
        return read(QUOTAS, json -> AdminJson.all(json.path("quotas"), AdminJson::quota));
    }

    public CompletableFuture<Quota> setQuota(String prefix, @Nullable Long maxBytes, @Nullable Long maxKeys) {
        ObjectNode limits = Json.object();
        if (maxBytes != null) {
            limits.put("max_bytes", maxBytes);
        }
        if (maxKeys != null) {
            limits.put("max_keys", maxKeys);
        }
        return send(quotaWrite("PUT", prefix).body(Json.bytes(limits)), AdminJson::quota);
    }

    public CompletableFuture<Boolean> removeQuota(String prefix) {
        return exchange(quotaWrite("DELETE", prefix), response -> wasThere(response, "quota_not_found"));
    }

    private Call quotaWrite(String method, String prefix) {
        return write(method, QUOTAS, new WriteOptions()).query("prefix", Keys.bytes(prefix));
    }

    public CompletableFuture<ClusterStatus> status() {
        Call call = reading(CLUSTER)
                .withoutTimeoutParameter()
                .untilOneGives(response -> response.status() == 200 && AdminJson.hasLeader(response));
        return exchange(call, response -> AdminJson.status(ok(response)));
    }

    public CompletableFuture<Void> addMember(String id, String raft, String http) {
        return change("POST", CLUSTER + "/members", member(id, raft, http));
    }

    public CompletableFuture<Void> addObserver(String id, String raft, String http) {
        return change("POST", CLUSTER + "/members", member(id, raft, http).put("observer", true));
    }

    private static ObjectNode member(String id, String raft, String http) {
        return Json.object()
                .put("id", Objects.requireNonNull(id, "id"))
                .put("raft", Objects.requireNonNull(raft, "raft"))
                .put("http", Objects.requireNonNull(http, "http"));
    }

    public CompletableFuture<Void> promoteMember(String id) {
        return change(
                "PUT", CLUSTER + "/members/" + Json.path(id), Json.object().put("observer", false));
    }

    public CompletableFuture<Void> demoteMember(String id) {
        return change(
                "PUT", CLUSTER + "/members/" + Json.path(id), Json.object().put("observer", true));
    }

    public CompletableFuture<Void> updateMember(String id, String http) {
        return change(
                "PUT",
                CLUSTER + "/members/" + Json.path(id),
                Json.object().put("http", Objects.requireNonNull(http, "http")));
    }

    public CompletableFuture<Void> removeMember(String id) {
        return change("DELETE", CLUSTER + "/members/" + Json.path(id), null);
    }

    public CompletableFuture<Void> transferLeadership(String id) {
        return change("POST", CLUSTER + "/leader", Json.object().put("to", Objects.requireNonNull(id, "id")));
    }

    public CompletableFuture<Long> check() {
        // A second check does no harm.
        Call call = new Call(Kind.REPEATABLE_WRITE, "POST", CLUSTER + "/check", timeout);
        return send(call, json -> json.path("index").asLong());
    }

    public CompletableFuture<Takeover> takeoverPlan() {
        return takeover(reading(TAKEOVER));
    }

    public CompletableFuture<Takeover> takeOver(List<String> lost) {
        ObjectNode body = Json.object();
        List.copyOf(lost).forEach(body.putArray("lost")::add);
        // The same request gets the same response again.
        return takeover(new Call(Kind.REPEATABLE_WRITE, "POST", TAKEOVER, timeout).body(Json.bytes(body)));
    }

    /** Sends a takeover call. The node waits for unresponsive members, so one attempt gets the whole timeout. */
    private CompletableFuture<Takeover> takeover(Call call) {
        return send(call.preparedIn(timeout).withoutTimeoutParameter(), AdminJson::takeover);
    }

    public CompletableFuture<NodeLoad> load() {
        return send(reading("/v1/load").withoutTimeoutParameter(), AdminJson::load);
    }

    public CompletableFuture<List<NodeLoad>> clusterLoad() {
        Call call = reading(CLUSTER + "/load").withoutTimeoutParameter();
        return send(call, json -> AdminJson.all(json.path("nodes"), AdminJson::load));
    }

    public CompletableFuture<ClusterHistory> history() {
        return history(Instant.EPOCH);
    }

    public CompletableFuture<ClusterHistory> history(Instant after) {
        Call call = reading(CLUSTER + "/history")
                .withoutTimeoutParameter()
                .query("after", String.valueOf(after.isBefore(Instant.EPOCH) ? 0 : after.toEpochMilli()));
        return send(call, AdminJson::history);
    }

    public CompletableFuture<LogLevels> logLevels() {
        return send(reading(LOG_LEVEL).withoutTimeoutParameter(), AdminJson::logLevels);
    }

    public CompletableFuture<LogLevels> changeLogLevel(String logger, String level, Duration ttl) {
        return changeLogLevel(Json.object()
                .put("logger", Objects.requireNonNull(logger, "logger"))
                .put("level", Objects.requireNonNull(level, "level"))
                .put("ttl", Json.duration(ttl)));
    }

    public CompletableFuture<LogLevels> restoreLogLevels() {
        return changeLogLevel(Json.object().put("level", "configured"));
    }

    private CompletableFuture<LogLevels> changeLogLevel(ObjectNode body) {
        Call call = new Call(Kind.WRITE, "PUT", LOG_LEVEL, timeout)
                .withoutTimeoutParameter()
                .body(Json.bytes(body));
        return send(call, AdminJson::logLevels);
    }

    /**
     * Sends a change of the cluster. It has no idempotency key, so it is retried only if it was certainly not applied.
     */
    private CompletableFuture<Void> change(String method, String path, @Nullable ObjectNode body) {
        Call call = new Call(Kind.WRITE, method, path, timeout);
        return sendChange(body == null ? call : call.body(Json.bytes(body)));
    }

    private CompletableFuture<Void> sendChange(Call call) {
        return exchange(call, response -> {
            done(response);
            return null;
        });
    }

    public CompletableFuture<Token.Created> createToken(String name, Permission... allow) {
        return createToken(namedToken(name, allow));
    }

    public CompletableFuture<Token.Created> createToken(String name, Duration ttl, Permission... allow) {
        return createToken(namedToken(name, allow).put("ttl", Json.duration(ttl)));
    }

    private static ObjectNode namedToken(String name, Permission... allow) {
        return AdminJson.allow(List.of(allow)).put("name", Objects.requireNonNull(name, "name"));
    }

    private CompletableFuture<Token.Created> createToken(ObjectNode body) {
        Call call = new Call(Kind.WRITE, "POST", TOKENS, timeout).body(Json.bytes(body));
        return send(
                call,
                json -> new Token.Created(
                        json.path("id").asText(), json.path("token").asText()));
    }

    public CompletableFuture<List<Token>> tokens() {
        return read(TOKENS, json -> AdminJson.all(json.path("tokens"), AdminJson::token));
    }

    public CompletableFuture<Optional<Token>> token(String id) {
        return find(TOKENS, id, "token_not_found", AdminJson::token);
    }

    public CompletableFuture<Token> ownToken() {
        return read(TOKENS + "/self", AdminJson::token);
    }

    public CompletableFuture<Token> changeToken(String id, Permission... allow) {
        Call call = new Call(Kind.WRITE, "PUT", TOKENS + "/" + Json.path(id), timeout)
                .body(Json.bytes(AdminJson.allow(List.of(allow))));
        return send(call, AdminJson::token);
    }

    public CompletableFuture<Void> requireTokens() {
        return change("PUT", REQUIREMENT, null);
    }

    public CompletableFuture<Void> clearTokenRequirement() {
        return change("DELETE", REQUIREMENT, null);
    }

    public CompletableFuture<Boolean> deleteToken(String id) {
        // If a retry finds no token, an earlier attempt has revoked it.
        Call call = new Call(Kind.REPEATABLE_WRITE, "DELETE", TOKENS + "/" + Json.path(id), timeout);
        return exchange(call, response -> wasThere(response, "token_not_found") || response.isUnsure());
    }

    public CompletableFuture<LogPage> log(OptionalLong after, boolean isStale, Duration timeout) {
        Call call = new Call(Kind.READ, "GET", "/v1/log", timeout);
        after.ifPresent(index -> call.query("after", String.valueOf(index)));
        BodyBuffer body = new BodyBuffer();
        return download(
                "the log",
                isStale ? call.query("consistency", "stale") : call,
                response -> body.expecting(response.number("Content-Length")),
                timeout.dividedBy(3),
                response -> logPage(response, body));
    }

    private static LogPage logPage(CallResult response, BodyBuffer body) {
        try {
            return LogPageParser.parse(body.take());
        } catch (IOException e) {
            throw new TrivetException("the log from " + response.node() + " " + e.getMessage(), 200, "", e);
        }
    }

    public CompletableFuture<Void> reportArchive(
            String incarnation, @Nullable String timeline, @Nullable Duration age, Duration timeout) {
        ObjectNode report = Json.object().put("incarnation", Objects.requireNonNull(incarnation, "incarnation"));
        if (timeline != null) {
            report.put("timeline", timeline);
        }
        if (age != null) {
            report.put("age", Json.duration(age));
        }
        // The age would be too low in a late retry, so there is only one round over the nodes.
        Call call = new Call(Kind.REPEATABLE_WRITE, "PUT", ARCHIVE, timeout)
                .withoutTimeoutParameter()
                .untilOneGives(response -> !response.isTemporary());
        return sendChange(call.body(Json.bytes(report)));
    }

    public CompletableFuture<Void> forgetArchive() {
        return sendChange(new Call(Kind.REPEATABLE_WRITE, "DELETE", ARCHIVE, timeout).withoutTimeoutParameter());
    }

    /** Writes a backup to the stream, from one callback thread at a time. The stream stays open. */
    public CompletableFuture<Long> backup(OutputStream out) {
        return backup(out, DIGESTS);
    }

    public CompletableFuture<Long> backup(OutputStream out, Duration patience) {
        return backup(reading(SNAPSHOT), out, patience, response -> response.number("Kv-Revision"));
    }

    public CompletableFuture<Optional<Duration>> staleBackup(OutputStream out, Duration patience) {
        return backup(reading(SNAPSHOT).query("consistency", "stale"), out, patience, AsyncTrivetClient::staleness);
    }

    private static Optional<Duration> staleness(CallResult response) {
        String age = response.headers().firstValue("Kv-Staleness").orElse("");
        return Optional.of(age).filter(known -> known.matches("[0-9]{1,18}ms")).map(Json::millis);
    }

    private <T> CompletableFuture<T> backup(
            Call asked, OutputStream out, Duration patience, Function<CallResult, T> result) {
        Objects.requireNonNull(out, "out");
        return download("the backup", asked, response -> out, patience, result);
    }

    /** Streams a response's body. That may take any time, unless the node is silent for too long. */
    private <T> CompletableFuture<T> download(
            String what,
            Call call,
            Function<CallResult, OutputStream> target,
            Duration silence,
            Function<CallResult, T> result) {
        call.preparedIn(Objects.requireNonNull(silence, "timeout")).streamed();
        return start(
                () -> {
                    CompletableFuture<T> whole = new CompletableFuture<>();
                    CompletableFuture<CallResult> responded = transport.send(call);
                    whole.whenComplete((done, failure) -> responded.cancel(false));
                    responded
                            .thenCompose(response -> {
                                BodyStream body = Objects.requireNonNull(ok(response).stream());
                                whole.whenComplete((done, failure) -> body.close());
                                OutputStream out = target.apply(response);
                                CompletableFuture<Void> download = Download.start(transport, body, silence, out::write);
                                whole.whenComplete((done, failure) -> download.cancel(false));
                                return download.handle((done, failure) -> {
                                    if (failure != null) {
                                        throw new TrivetException(
                                                what + " was aborted" + CallResult.reason(failure), 200, "", failure);
                                    }
                                    return result.apply(response);
                                });
                            })
                            .whenComplete((done, failure) -> Callbacks.settle(whole, done, failure));
                    return whole;
                },
                unwanted -> {});
    }
}
