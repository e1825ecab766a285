package io.trivet.torture.client;

import static io.trivet.testing.Utf8.base64;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.torture.client.Reply.Answered;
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
        return call("range", range, options.timeout(), answer -> {
            JsonNode record = answer.path("kvs").path(0);
            byte[] value = Base64.getDecoder().decode(record.path("value").asText());
            return record.isMissingNode()
                    ? answered(404, NOTHING, 0, revision(answer), -1)
                    : answered(200, value, record.path("mod_revision").asLong(), revision(answer), -1);
        });
    }

    @Override
    public CompletableFuture<Reply> putAsync(String key, String value, WriteOptions options) {
        if (!options.headers().isEmpty()) {
            return client.putAsync(key, value, options);
        }
        Map<String, Object> put = Map.of("key", base64(key), "value", base64(value));
        return options.condition() == WriteOptions.ANY
                ? call("put", put, options.timeout(), answer -> written(revision(answer)))
                : compareAnd("request_put", put, key, options, answer -> written(revision(answer)));
    }

    @Override
    public CompletableFuture<Reply> deleteAsync(String key, WriteOptions options) {
        if (!options.headers().isEmpty()) {
            return client.deleteAsync(key, options);
        }
        Map<String, Object> delete = Map.of("key", base64(key));
        return options.condition() == WriteOptions.ANY
                ? call("deleterange", delete, options.timeout(), answer -> deleted(answer, answer))
                : compareAnd("request_delete_range", delete, key, options, answer -> {
                    JsonNode response = answer.path("responses").path(0).path("response_delete_range");
                    return deleted(answer, response);
                });
    }

    private CompletableFuture<Reply> compareAnd(
            String name,
            Map<String, Object> operation,
            String key,
            WriteOptions options,
            Function<JsonNode, Answered> done) {
        Map<String, Object> transaction = Map.of(
                "compare", List.of(Map.of("key", base64(key), "target", "MOD", "mod_revision", options.condition())),
                "success", List.of(Map.of(name, operation)),
                "failure", List.of(Map.of("request_range", Map.of("key", base64(key)))));
        return call("txn", transaction, options.timeout(), answer -> {
            if (answer.path("succeeded").asBoolean()) {
                return done.apply(answer);
            }
            JsonNode found = answer.path("responses").path(0).path("response_range");
            long modRevision = found.path("kvs").path(0).path("mod_revision").asLong();
            return answered(412, NOTHING, modRevision, revision(answer), -1);
        });
    }

    private static Answered written(long revision) {
        return answered(204, NOTHING, revision, revision, -1);
    }

    private static Answered deleted(JsonNode answer, JsonNode response) {
        return answered(
                204, NOTHING, 0, revision(answer), response.path("deleted").asInt());
    }

    private CompletableFuture<Reply> call(
            String name, Map<String, Object> body, @Nullable Duration timeout, Function<JsonNode, Answered> success) {
        return client.gatewayAsync("/v3/kv/" + name, body, timeout).thenApply(reply -> {
            if (reply instanceof Answered answer && answer.status() == 200) {
                succeeded.run();
                return success.apply(answer.json());
            }
            return reply instanceof Answered answer ? failed(answer) : reply;
        });
    }

    private static Answered failed(Answered answer) {
        JsonNode error = answer.json();
        boolean isUnknown = error.path("message").asText().equals(UNKNOWN) || answer.status() == 500;
        int status = isUnknown ? 504 : error.path("code").asInt() == OUT_OF_SPACE ? 507 : answer.status();
        return new Answered(
                status, answer.body(), 0, 0, -1, error.path("message").asText(), isUnknown ? "unknown" : "not_applied");
    }

    private static Answered answered(int status, byte[] body, long etag, long revision, int deleted) {
        return new Answered(status, body, etag, revision, deleted, null, null);
    }

    private static long revision(JsonNode answer) {
        return answer.path("header").path("revision").asLong();
    }
}
