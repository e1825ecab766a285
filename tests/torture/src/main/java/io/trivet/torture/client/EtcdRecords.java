package io.trivet.torture.client;

import static io.trivet.testing.Utf8.base64;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.torture.client.Reply.Response;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the record calls through etcd's JSON gateway. It translates the responses into those of Trivet's API, so that
 * one history has both. What etcd's API cannot express goes through Trivet's: reads with a past or minimum revision,
 * and writes with headers. Safe for use by many threads.
 */
final class EtcdRecords implements RecordCalls {
    private static final byte[] NOTHING = {};

    /**
     * The message of an unknown outcome; status 500 is unknown too. All other failures mean that the write was not
     * applied.
     */
    private static final String UNKNOWN = "etcdserver: request timed out";

    private static final int OUT_OF_SPACE = 8;

    private final KvClient client;
    private final Runnable succeeded;

    EtcdRecords(KvClient client, Runnable succeeded) {
        this.client = client;
        this.succeeded = succeeded;
    }

    @Override
    public CompletableFuture<Reply> getAsync(String key, ReadOptions options) {
        if (options.revision() > 0 || options.minRevision() > 0) {
            return client.getAsync(key, options);
        }
        Map<String, Object> range = Map.of("key", base64(key), "serializable", options.stale());
        return call("range", range, options.timeout(), response -> {
            JsonNode record = response.path("kvs").path(0);
            byte[] value = Base64.getDecoder().decode(record.path("value").asText());
            return record.isMissingNode()
                    ? toResponse(404, NOTHING, 0, revision(response), -1)
                    : toResponse(200, value, record.path("mod_revision").asLong(), revision(response), -1);
        });
    }

    @Override
    public CompletableFuture<Reply> putAsync(String key, String value, WriteOptions options) {
        if (!options.headers().isEmpty()) {
            return client.putAsync(key, value, options);
        }
        Map<String, Object> put = Map.of("key", base64(key), "value", base64(value));
        return options.condition() == WriteOptions.ANY
                ? call("put", put, options.timeout(), response -> written(revision(response)))
                : compareAnd("request_put", put, key, options, response -> written(revision(response)));
    }

    @Override
    public CompletableFuture<Reply> deleteAsync(String key, WriteOptions options) {
        if (!options.headers().isEmpty()) {
            return client.deleteAsync(key, options);
        }
        Map<String, Object> delete = Map.of("key", base64(key));
        return options.condition() == WriteOptions.ANY
                ? call("deleterange", delete, options.timeout(), response -> deleted(response, response))
                : compareAnd("request_delete_range", delete, key, options, response -> {
                    JsonNode deleteResponse = response.path("responses").path(0).path("response_delete_range");
                    return deleted(response, deleteResponse);
                });
    }

    private CompletableFuture<Reply> compareAnd(
            String name,
            Map<String, Object> operation,
            String key,
            WriteOptions options,
            Function<JsonNode, Response> done) {
        Map<String, Object> transaction = Map.of(
                "compare", List.of(Map.of("key", base64(key), "target", "MOD", "mod_revision", options.condition())),
                "success", List.of(Map.of(name, operation)),
                "failure", List.of(Map.of("request_range", Map.of("key", base64(key)))));
        return call("txn", transaction, options.timeout(), response -> {
            if (response.path("succeeded").asBoolean()) {
                return done.apply(response);
            }
            JsonNode found = response.path("responses").path(0).path("response_range");
            long modRevision = found.path("kvs").path(0).path("mod_revision").asLong();
            return toResponse(412, NOTHING, modRevision, revision(response), -1);
        });
    }

    private static Response written(long revision) {
        return toResponse(204, NOTHING, revision, revision, -1);
    }

    private static Response deleted(JsonNode response, JsonNode deleteResponse) {
        return toResponse(
                204,
                NOTHING,
                0,
                revision(response),
                deleteResponse.path("deleted").asInt());
    }

    private CompletableFuture<Reply> call(
            String name, Map<String, Object> body, @Nullable Duration timeout, Function<JsonNode, Response> success) {
        return client.gatewayAsync("/v3/kv/" + name, body, timeout).thenApply(reply -> {
            if (reply instanceof Response response && response.status() == 200) {
                succeeded.run();
                return success.apply(response.json());
            }
            return reply instanceof Response response ? failed(response) : reply;
        });
    }

    private static Response failed(Response response) {
        JsonNode error = response.json();
        boolean isUnknown = error.path("message").asText().equals(UNKNOWN) || response.status() == 500;
        int status = isUnknown ? 504 : error.path("code").asInt() == OUT_OF_SPACE ? 507 : response.status();
        return new Response(
                status,
                response.body(),
                0,
                0,
                -1,
                error.path("message").asText(),
                isUnknown ? "unknown" : "not_applied");
    }

    private static Response toResponse(int status, byte[] body, long etag, long revision, int deleted) {
        return new Response(status, body, etag, revision, deleted, null, null);
    }

    private static long revision(JsonNode response) {
        return response.path("header").path("revision").asLong();
    }
}
