package io.trivet.server.http.v1;

import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.EntityTags;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.ReadConditions;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.KvRead;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.WaitService;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code /v1/kv/{key}}: records as raw bytes. */
public final class KvHandler {
    private static final String DEFAULT_CONTENT_TYPE = "application/octet-stream";

    /**
     * Headers that keep a browser from running a value. A client that may write a value could otherwise store a page,
     * whose scripts would have the origin of {@code /ui/} and so its tokens.
     */
    private static final Map<String, String> AS_DATA =
            Map.of("X-Content-Type-Options", "nosniff", "Content-Security-Policy", "sandbox");

    /** The content type that curl sends by default. */
    private static final Pattern CURL_CONTENT_TYPE =
            Pattern.compile("application/x-www-form-urlencoded\\s*(;.*)?", Pattern.CASE_INSENSITIVE);

    private final ReadService reads;
    private final WaitService waits;
    private final ClientWrites writes;

    public KvHandler(ReadService reads, WaitService waits, ClientWrites writes) {
        this.reads = reads;
        this.waits = waits;
        this.writes = writes;
    }

    public CompletableFuture<Response> get(Request request) {
        ReadConditions conditions = ReadConditions.of(request);
        ReadOptions options = request.readOptions();
        Duration wait = request.maxWait(options);
        CompletableFuture<KvRead> read = wait == null
                ? reads.read(request.key(), options, request.executor())
                : waits.read(
                        request.key(),
                        options,
                        found -> conditions.isHeldBack(found.record()),
                        wait,
                        request.waitingClient(),
                        request.executor());
        return read.thenApply(found -> got(found, conditions));
    }

    private static Response got(KvRead read, ReadConditions conditions) {
        Map<String, String> headers = readHeaders(read);
        KeyRecord record = read.record();
        if (record == null) {
            throw ErrorResponses.keyNotFound(headers);
        }
        if (conditions.isNotModified(record, headers)) {
            return Response.empty(304, headers);
        }
        headers.putAll(AS_DATA);
        return new Response(200, headers, record.contentType(), record.value());
    }

    /** The headers of every response to the read of a key. */
    static Map<String, String> readHeaders(KvRead read) {
        Map<String, String> headers = readHeaders(read.revision(), read.consistency(), read.staleness());
        KeyRecord record = read.record();
        if (record != null) {
            headers.put("ETag", EntityTags.of(record.modRevision()));
            headers.put("Kv-Create-Revision", String.valueOf(record.createRevision()));
            headers.put("Kv-Version", String.valueOf(record.version()));
            if (record.modifiedMillis() > 0) {
                headers.put(
                        "Kv-Modified",
                        Instant.ofEpochMilli(record.modifiedMillis()).toString());
            }
            if (record.expiry() != null) {
                headers.put("Kv-Ttl", record.expiry().left(read.clusterMillis()) + "ms");
            }
            if (record.lease() > 0) {
                headers.put("Kv-Lease", Lifetimes.text(record.lease()));
            }
        }
        return headers;
    }

    /** The headers that say how fresh a read is. The caller may add others. */
    static Map<String, String> readHeaders(long revision, Consistency consistency, @Nullable Duration staleness) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Kv-Revision", String.valueOf(revision));
        if (consistency == Consistency.LINEARIZABLE) {
            headers.put("Kv-Consistency", "linearizable");
        } else {
            headers.put("Kv-Consistency", "stale");
            headers.put("Kv-Staleness", staleness == null ? "unknown" : staleness.toMillis() + "ms");
        }
        return headers;
    }

    public CompletableFuture<Response> put(Request request) {
        Command put = new Command.Put(
                request.key(), request.body(), contentType(request), condition(request), Lifetimes.of(request));
        return writes.write(request, put).thenApply(outcome -> written(outcome, request));
    }

    public CompletableFuture<Response> delete(Request request) {
        Command delete = new Command.Delete(request.key(), condition(request));
        return writes.write(request, delete).thenApply(outcome -> written(outcome, request));
    }

    private static Condition condition(Request request) {
        return EntityTags.condition(request.header("If-Match"), request.header("If-None-Match"));
    }

    static String contentType(Request request) {
        String type = request.singleHeader("Content-Type");
        if (type == null || type.isBlank() || CURL_CONTENT_TYPE.matcher(type).matches()) {
            return DEFAULT_CONTENT_TYPE;
        }
        return request.checkedContentType(type);
    }

    private static Response written(Outcome result, Request request) {
        Map<String, String> headers = new LinkedHashMap<>();
        Outcome outcome = Idempotency.requireDone(result, headers);
        return switch (outcome) {
            case Outcome.Written written -> {
                headers.put("ETag", EntityTags.of(written.revision()));
                yield Response.empty(written.created() ? 201 : 204, headers);
            }
            case Outcome.Deleted deleted -> {
                headers.put("Kv-Deleted", deleted.existed() ? "1" : "0");
                yield Response.empty(204, headers);
            }
            case Outcome.ConditionFailed failed -> {
                if (failed.modRevision() != 0) {
                    headers.put("ETag", EntityTags.of(failed.modRevision()));
                }
                throw ErrorResponses.preconditionFailed(EntityTags.refusal(request.header("If-Match")), headers);
            }
            default -> throw new AssertionError(outcome);
        };
    }
}
