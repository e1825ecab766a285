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
import io.trivet.client.admin.StoreUsage;
import io.trivet.client.admin.Takeover;
import io.trivet.client.admin.Token;
import io.trivet.client.http.Answer;
import io.trivet.client.http.BodyBuffer;
import io.trivet.client.http.Call;
import io.trivet.client.http.Call.Kind;
import io.trivet.client.http.Download;
import io.trivet.client.http.LogPageParser;
import io.trivet.client.http.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The calls of {@link TrivetClient} as futures, except {@code stream} and {@code lock}. That class describes them.
 *
 * <pre>{@code
 * client.async().get("config/db").thenAccept(db -> reload(db));
 * }</pre>
 *
 * <p>Futures fail with a {@link TrivetException}. Cancelling one ends its call; a write may have been done all the same. What depends on
 * a future may block: no other call waits for it. At most 256 calls run at a time, and 10,000 wait for them; more fail at once.
 */
public final class AsyncTrivetClient {
    private static final String RECORDS = "/v1/kv";
    private static final String ARCHIVE = "/v1/archive";
    private static final String CLUSTER = "/v1/cluster";
    private static final String TAKEOVER = CLUSTER + "/takeover";
    private static final String LOG_LEVEL = "/v1/log-level";
    private static final String LEASES = "/v1/leases";
    private static final String LOCKS = "/v1/locks";
    private static final String SNAPSHOT = "/v1/snapshot";
    private static final String TOKENS = "/v1/auth/tokens";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String BYTES = "application/octet-stream";

    /** A node ends a scan of its store after 60 s at the latest. */
    private static final Duration SCAN = Duration.ofSeconds(65);

    /** In this time a node computes the digests of a very large store. */
    private static final Duration DIGESTS = Duration.ofMinutes(10);

    private final Transport transport;
    private final Duration timeout;

    AsyncTrivetClient(Transport transport, Duration timeout) {
        this.transport = transport;
        this.timeout = timeout;
    }

    private static <T> T filled(T options, Consumer<? super T> choice) {
        choice.accept(options);
        return options;
    }

    private static Answer ok(Answer answer) {
        if (answer.status() != 200) {
            throw TrivetException.of(answer);
        }
        return answer;
    }

    private Call reading(String path) {
        return new Call(Kind.READ, "GET", path, timeout);
    }

    /** Sends a call whose response is JSON. */
    private <T> CompletableFuture<T> send(Call call, Function<JsonNode, T> result) {
        return transport.send(call, answer -> result.apply(Json.body(done(answer))));
    }

    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return get(key, o -> {});
    }

    public CompletableFuture<Optional<KeyValue>> get(String key, Consumer<GetOptions> options) {
        GetOptions chosen = filled(new GetOptions(), options);
        Call call = new Call(Kind.READ, "GET", RECORDS + "/" + Json.path(key), chosen.timeoutOr(timeout));
        chosen.addTo(call);
        return transport.send(call, answer -> {
            if (answer.status() == 304) {
                return Optional.ofNullable(chosen.known());
            } else if (answer.code().equals("key_not_found")) {
                return Optional.empty();
            }
            return Optional.of(Json.record(key, ok(answer)));
        });
    }

    public CompletableFuture<Long> put(String key, String value) {
        return put(key, value, o -> {});
    }

    public CompletableFuture<Long> put(String key, String value, Consumer<WriteOptions> options) {
        return put(key, value.getBytes(StandardCharsets.UTF_8), TEXT, options);
    }

    public CompletableFuture<Long> put(String key, byte[] value) {
        return put(key, value, o -> {});
    }

    public CompletableFuture<Long> put(String key, byte[] value, Consumer<WriteOptions> options) {
        return put(key, value, BYTES, options);
    }

    private CompletableFuture<Long> put(String key, byte[] value, String type, Consumer<WriteOptions> options) {
        WriteOptions chosen = filled(new WriteOptions(), options).contentTypeOr(type);
        Call call = write("PUT", RECORDS + "/" + Json.path(key), chosen).body(value);
        return transport.send(call, answer -> done(answer).number("ETag"));
    }

    public CompletableFuture<String> append(String prefix, String value) {
        return append(prefix, value, o -> {});
    }

    public CompletableFuture<String> append(String prefix, String value, Consumer<WriteOptions> options) {
        return append(prefix, value.getBytes(StandardCharsets.UTF_8), TEXT, options);
    }

    public CompletableFuture<String> append(String prefix, byte[] value) {
        return append(prefix, value, o -> {});
    }

    public CompletableFuture<String> append(String prefix, byte[] value, Consumer<WriteOptions> options) {
        return append(prefix, value, BYTES, options);
    }

    private CompletableFuture<String> append(String prefix, byte[] value, String type, Consumer<WriteOptions> options) {
        WriteOptions chosen = filled(new WriteOptions(), options).contentTypeOr(type);
        Call call = write("POST", RECORDS + "/" + Json.path(prefix), chosen).body(value);
        return transport.send(call, answer -> {
            String location = done(answer).headers().firstValue("Location").orElse("");
            return Json.key(location.substring(RECORDS.length() + 1));
        });
    }

    public CompletableFuture<Boolean> delete(String key) {
        return delete(key, o -> {});
    }

    public CompletableFuture<Boolean> delete(String key, Consumer<WriteOptions> options) {
        WriteOptions chosen = filled(new WriteOptions(), options);
        return transport.send(
                write("DELETE", RECORDS + "/" + Json.path(key), chosen),
                answer -> done(answer).number("Kv-Deleted") > 0);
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
        return transport.send(call, answer -> done(answer).number("Kv-Deleted"));
    }

    private Call write(String method, String path, WriteOptions options) {
        Kind kind = options.hasKey(transport.repeats()) ? Kind.REPEATABLE_WRITE : Kind.WRITE;
        Call call = new Call(kind, method, path, options.timeoutOr(timeout));
        options.addTo(call, transport.repeats());
        return call;
    }

    private static Answer done(Answer answer) {
        if (answer.status() < 200 || answer.status() >= 300) {
            throw TrivetException.of(answer);
        }
        return answer;
    }

    public CompletableFuture<Page> list(Range range) {
        return list(range, o -> {});
    }

    public CompletableFuture<Page> list(Range range, Consumer<ListOptions> options) {
        return list(range, options, AsyncTrivetClient::page);
    }

    /** As {@code list}, for tools that copy records: the copy of a lock would have no owner. */
    public CompletableFuture<Page.WithLocks> listWithLocks(Range range) {
        return listWithLocks(range, o -> {});
    }

    public CompletableFuture<Page.WithLocks> listWithLocks(Range range, Consumer<ListOptions> options) {
        return list(range, options, AsyncTrivetClient::pageWithLocks);
    }

    private <T> CompletableFuture<T> list(
            Range range, Consumer<ListOptions> options, BiFunction<JsonNode, Integer, T> parser) {
        ListOptions chosen = filled(new ListOptions(), options);
        Call call = rangeRead(RECORDS, range, chosen);
        return transport.send(call, answer -> parser.apply(Json.body(ok(answer)), chosen.limit()));
    }

    private Call rangeRead(String path, Range range, ReadOptions<?> options) {
        Call call = new Call(Kind.READ, "GET", path, options.timeoutOr(timeout));
        range.forEach((name, bound) -> call.query(name, Keys.bytes(bound)));
        options.addTo(call);
        return call;
    }

    public CompletableFuture<Page> next(Page page) {
        return next(page, AsyncTrivetClient::page);
    }

    /** Continues {@link #listWithLocks}. */
    public CompletableFuture<Page.WithLocks> nextWithLocks(Page page) {
        return next(page, AsyncTrivetClient::pageWithLocks);
    }

    private <T> CompletableFuture<T> next(Page page, BiFunction<JsonNode, Integer, T> parser) {
        if (page.next() == null) {
            throw new IllegalArgumentException("this is the last page");
        }
        String[] next = page.next().split(":", 2);
        int limit = Integer.parseInt(next[0]);
        Call call = reading(RECORDS).query("cursor", next[1]);
        return transport.send(
                limit == 0 ? call : call.query("limit", next[0]), answer -> parser.apply(Json.body(ok(answer)), limit));
    }

    private static Page.WithLocks pageWithLocks(JsonNode json, int limit) {
        Set<String> locks = new HashSet<>();
        for (JsonNode item : json.path("items")) {
            if (item.path("lock").asBoolean()) {
                locks.add(Json.key(item, "key"));
            }
        }
        return new Page.WithLocks(page(json, limit), Set.copyOf(locks));
    }

    private static Page page(JsonNode json, int limit) {
        String cursor = json.path("cursor").textValue();
        return new Page(
                json.path("revision").asLong(),
                Json.records(json.path("items")),
                Json.keys(json, "prefixes"),
                cursor == null ? null : limit + ":" + cursor);
    }

    public CompletableFuture<Long> count(Range range) {
        return count(range, o -> {});
    }

    public CompletableFuture<Long> count(Range range, Consumer<ReadOptions<?>> options) {
        Call call = rangeRead(RECORDS, range, filled(new GetOptions(), options)).query("count_only", "true");
        return transport.send(
                call, answer -> Json.body(ok(answer)).path("count").asLong());
    }

    public CompletableFuture<TransactionResult> transact(Transaction transaction) {
        return transact(transaction, o -> {});
    }

    public CompletableFuture<TransactionResult> transact(Transaction transaction, Consumer<WriteOptions> options) {
        Call call =
                write("POST", "/v1/txn", filled(new WriteOptions(), options)).body(transaction.json());
        return transport.send(call, answer -> new TransactionResult(transaction, Json.body(done(answer))));
    }

    public CompletableFuture<String> transact(byte[] json) {
        return transact(json, o -> {});
    }

    public CompletableFuture<String> transact(byte[] json, Consumer<WriteOptions> options) {
        Call call =
                write("POST", "/v1/txn", filled(new WriteOptions(), options)).body(json);
        return transport.send(call, answer -> new String(done(answer).body(), StandardCharsets.UTF_8));
    }

    /** The future completes once no change is missed any more. */
    public CompletableFuture<Watch> watch(Range range, Consumer<WatchEvent> listener) {
        return watch(range, o -> {}, listener);
    }

    public CompletableFuture<Watch> watch(Range range, Consumer<WatchOptions> options, Consumer<WatchEvent> listener) {
        return Watch.open(transport, range, filled(new WatchOptions(), options), timeout, listener);
    }

    public CompletableFuture<Lease> lease(Duration ttl) {
        return Lease.grant(transport, ttl, timeout);
    }

    public CompletableFuture<List<LeaseStatus>> leases() {
        return read(LEASES, json -> AdminJson.all(json.path("leases"), AdminJson::lease));
    }

    public CompletableFuture<Optional<LeaseStatus>> leaseStatus(String id) {
        return find(LEASES, id, "lease_not_found", AdminJson::lease);
    }

    /** A second renewal does no harm, so the call is retried. */
    public CompletableFuture<Boolean> renewLease(String id) {
        Call call = new Call(Kind.REPEATABLE_WRITE, "POST", LEASES + "/" + Json.path(id) + "/keepalive", timeout);
        return transport.send(call, answer -> wasThere(answer, "lease_not_found"));
    }

    public CompletableFuture<Boolean> endLease(String id) {
        Call call = write("DELETE", LEASES + "/" + Json.path(id), new WriteOptions());
        return transport.send(call, answer -> wasThere(answer, "lease_not_found"));
    }

    /** @param otherwise the code that says that there was nothing to end or renew */
    private static boolean wasThere(Answer answer, String otherwise) {
        return !answer.code().equals(otherwise) && done(answer).status() > 0;
    }

    private <T> CompletableFuture<T> read(String path, Function<JsonNode, T> result) {
        return transport.send(reading(path), answer -> result.apply(Json.body(ok(answer))));
    }

    private <T> CompletableFuture<Optional<T>> find(
            String path, String id, String missing, Function<JsonNode, T> result) {
        return transport.send(
                reading(path + "/" + Json.path(id)),
                answer -> answer.code().equals(missing)
                        ? Optional.empty()
                        : Optional.of(result.apply(Json.body(ok(answer)))));
    }

    /** Cancelling the future gives up the place in the queue. */
    public CompletableFuture<Optional<Lock>> tryLock(String key, Duration wait) {
        return tryLock(key, wait, o -> {});
    }

    public CompletableFuture<Optional<Lock>> tryLock(String key, Duration wait, Consumer<LockOptions> options) {
        return new LockRequest(transport, key, filled(new LockOptions(), options), wait, timeout).send();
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

    public CompletableFuture<ClusterStatus> status() {
        Call call = reading(CLUSTER)
                .withoutTimeoutParameter()
                .untilOneGives(answer -> answer.status() == 200 && AdminJson.hasLeader(answer));
        return transport.send(call, answer -> AdminJson.status(ok(answer)));
    }

    public CompletableFuture<Optional<String>> archiveTimeline() {
        return transport.send(
                reading(CLUSTER).withoutTimeoutParameter(), answer -> AdminJson.archiveTimeline(ok(answer)));
    }

    public CompletableFuture<Void> addMember(String id, String raft, String http) {
        return change("POST", CLUSTER + "/members", member(id, raft, http));
    }

    public CompletableFuture<Void> addObserver(String id, String raft, String http) {
        return change("POST", CLUSTER + "/members", member(id, raft, http).put("observer", true));
    }

    private static ObjectNode member(String id, String raft, String http) {
        return Json.object().put("id", id).put("raft", raft).put("http", http);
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
                "PUT", CLUSTER + "/members/" + Json.path(id), Json.object().put("http", http));
    }

    public CompletableFuture<Void> removeMember(String id) {
        return change("DELETE", CLUSTER + "/members/" + Json.path(id), null);
    }

    public CompletableFuture<Void> transferLeadership(String id) {
        return change("POST", CLUSTER + "/leader", Json.object().put("to", id));
    }

    /** A second check does no harm, so the call is repeated. */
    public CompletableFuture<Long> check() {
        Call call = new Call(Kind.REPEATABLE_WRITE, "POST", CLUSTER + "/check", timeout);
        return send(call, json -> json.path("index").asLong());
    }

    public CompletableFuture<Takeover> takeoverPlan() {
        return takeover(reading(TAKEOVER));
    }

    /** The same request again gets the same answer, so the call is repeated. */
    public CompletableFuture<Takeover> takeOver(List<String> lost) {
        ObjectNode body = Json.object();
        lost.forEach(body.putArray("lost")::add);
        return takeover(new Call(Kind.REPEATABLE_WRITE, "POST", TAKEOVER, timeout).body(Json.bytes(body)));
    }

    /** The node waits for the members that are silent, so one attempt gets the whole timeout. */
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
        return changeLogLevel(
                Json.object().put("logger", logger).put("level", level).put("ttl", Json.duration(ttl)));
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

    /** These have no idempotency keys, so they are repeated only if they have certainly not been done. */
    private CompletableFuture<Void> change(String method, String path, @Nullable ObjectNode body) {
        Call call = new Call(Kind.WRITE, method, path, timeout);
        return sendChange(body == null ? call : call.body(Json.bytes(body)));
    }

    private CompletableFuture<Void> sendChange(Call call) {
        return transport.send(call, answer -> {
            done(answer);
            return null;
        });
    }

    public CompletableFuture<Token.Created> createToken(String name, Permission... allow) {
        return createToken(AdminJson.allow(List.of(allow)).put("name", name));
    }

    public CompletableFuture<Token.Created> createToken(String name, Duration ttl, Permission... allow) {
        return createToken(AdminJson.allow(List.of(allow)).put("name", name).put("ttl", Json.duration(ttl)));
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

    /** A token ends once, so the call is repeated; if there is none then, an earlier attempt has ended it. */
    public CompletableFuture<Boolean> deleteToken(String id) {
        Call call = new Call(Kind.REPEATABLE_WRITE, "DELETE", TOKENS + "/" + Json.path(id), timeout);
        return transport.send(call, answer -> wasThere(answer, "token_not_found") || answer.isUnsure());
    }

    public CompletableFuture<LogPage> log(OptionalLong after, boolean isStale, Duration timeout) {
        Call call = new Call(Kind.READ, "GET", "/v1/log", timeout);
        after.ifPresent(index -> call.query("after", String.valueOf(index)));
        BodyBuffer body = new BodyBuffer();
        return download(
                "the log",
                isStale ? call.query("consistency", "stale") : call,
                body::expecting,
                timeout.dividedBy(3),
                answer -> logPage(answer, body));
    }

    private static LogPage logPage(Answer answer, BodyBuffer body) {
        try {
            return LogPageParser.parse(body.bytes());
        } catch (IOException e) {
            throw new TrivetException("the log from " + answer.node() + " " + e.getMessage(), 200, "", e);
        }
    }

    public CompletableFuture<Void> reportArchive(String incarnation, @Nullable Duration age, Duration timeout) {
        return reportArchive(incarnation, null, age, timeout);
    }

    /** The age would be too low in a repeat, so each node is asked once at most. */
    public CompletableFuture<Void> reportArchive(
            String incarnation, @Nullable String timeline, @Nullable Duration age, Duration timeout) {
        ObjectNode report = Json.object().put("incarnation", incarnation);
        if (timeline != null) {
            report.put("timeline", timeline);
        }
        if (age != null) {
            report.put("age", Json.duration(age));
        }
        Call call = new Call(Kind.REPEATABLE_WRITE, "PUT", ARCHIVE, timeout)
                .withoutTimeoutParameter()
                .untilOneGives(answer -> !answer.isTemporary());
        return sendChange(call.body(Json.bytes(report)));
    }

    public CompletableFuture<Void> forgetArchive() {
        return sendChange(new Call(Kind.REPEATABLE_WRITE, "DELETE", ARCHIVE, timeout).withoutTimeoutParameter());
    }

    /** The stream is written to by one thread at a time, and stays open. */
    public CompletableFuture<Long> backup(OutputStream out) {
        return backup(out, DIGESTS);
    }

    public CompletableFuture<Long> backup(OutputStream out, Duration patience) {
        return backup(reading(SNAPSHOT), out, patience, answer -> answer.number("Kv-Revision"));
    }

    public CompletableFuture<Optional<Duration>> staleBackup(OutputStream out, Duration patience) {
        return backup(reading(SNAPSHOT).query("consistency", "stale"), out, patience, AsyncTrivetClient::staleness);
    }

    private static Optional<Duration> staleness(Answer answer) {
        String age = answer.headers().firstValue("Kv-Staleness").orElse("");
        return age.matches("[0-9]{1,18}ms")
                ? Optional.of(Duration.ofMillis(Long.parseLong(age.replace("ms", ""))))
                : Optional.empty();
    }

    private <T> CompletableFuture<T> backup(
            Call asked, OutputStream out, Duration patience, Function<Answer, T> result) {
        return download("the backup", asked, info -> out, patience, result);
    }

    /** A body may take any time, unless the node is silent for too long. */
    private <T> CompletableFuture<T> download(
            String what,
            Call asked,
            Function<ResponseInfo, OutputStream> target,
            Duration patience,
            Function<Answer, T> result) {
        AtomicReference<@Nullable Download> download = new AtomicReference<>();
        Call call = asked.preparedIn(patience).receiver(info -> {
            WritableByteChannel channel = Channels.newChannel(target.apply(info));
            Download begun = new Download(transport, patience, piece -> {
                while (piece.hasRemaining()) {
                    channel.write(piece);
                }
            });
            download.set(begun);
            return begun;
        });
        CompletableFuture<Answer> answered = transport.send(call);
        CompletableFuture<T> whole = answered.thenCompose(answer -> {
            ok(answer);
            return Objects.requireNonNull(download.get()).begin().handle((done, failure) -> {
                if (failure != null) {
                    throw new TrivetException(what + " was cut off" + Answer.reason(failure), 200, "", failure);
                }
                return result.apply(answer);
            });
        });
        whole.whenComplete((revision, failure) -> {
            answered.cancel(false);
            Download begun = download.get();
            if (begun != null) {
                begun.end().cancel(false);
            }
        });
        return whole;
    }
}
