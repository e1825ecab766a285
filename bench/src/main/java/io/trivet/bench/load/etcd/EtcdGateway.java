package io.trivet.bench.load.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.AnswerListener;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.http.HttpConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** etcd's JSON gateway, over one connection to one member. */
public final class EtcdGateway extends HttpConnection {

    private final String range;

    public EtcdGateway(EventLoop loop, URI member, boolean linearizable) {
        super(loop, member);
        this.range = linearizable ? "\"}" : "\",\"serializable\":true}";
    }

    @Override
    public void get(byte[] key, AnswerListener listener) {
        call("range", "{\"key\":\"" + base64(key) + range, listener, EtcdGateway::found);
    }

    @Override
    public void set(byte[] key, byte[] value, AnswerListener listener) {
        call("put", put(key, value), listener, (answer, to) -> to.written(revision(answer)));
    }

    @Override
    public void setAll(List<Entry> records, long revision, AnswerListener listener) {
        String compare = revision == 0 ? "" : unchanged(records.get(0).key(), revision);
        String puts = records.stream()
                .map(record -> "{\"requestPut\":" + put(record.key(), record.value()) + "}")
                .collect(Collectors.joining(","));
        String transaction = "{\"compare\":[" + compare + "],\"success\":[" + puts + "]}";
        call("txn", transaction, listener, EtcdGateway::compared);
    }

    private static String unchanged(byte[] key, long revision) {
        return "{\"target\":\"MOD\",\"key\":\"" + base64(key) + "\",\"modRevision\":\"" + revision + "\"}";
    }

    @Override
    public void list(byte[] start, byte[] end, int limit, AnswerListener listener) {
        String to = "\",\"range_end\":\"" + base64(end) + "\",\"limit\":\"" + limit;
        call("range", "{\"key\":\"" + base64(start) + to + range, listener, EtcdGateway::listed);
    }

    private void call(String name, String json, AnswerListener listener, BiConsumer<JsonNode, AnswerListener> success) {
        Reading reading = ifOk((response, to) -> success.accept(json(response), to));
        send("POST /v3/kv/" + name, "", json.getBytes(StandardCharsets.US_ASCII), listener, reading);
    }

    private static void found(JsonNode answer, AnswerListener listener) {
        JsonNode record = answer.path("kvs").path(0);
        if (record.isMissingNode()) {
            listener.missing();
        } else {
            listener.value(decoded(record, "value"), record.path("mod_revision").asLong());
        }
    }

    private static void listed(JsonNode answer, AnswerListener listener) {
        List<Entry> records = new ArrayList<>();
        for (JsonNode record : answer.path("kvs")) {
            records.add(new Entry(decoded(record, "key"), decoded(record, "value")));
        }
        listener.page(records);
    }

    private static byte[] decoded(JsonNode record, String field) {
        return Base64.getDecoder().decode(record.path(field).asText());
    }

    private static void compared(JsonNode answer, AnswerListener listener) {
        if (answer.path("succeeded").asBoolean()) {
            listener.written(revision(answer));
        } else {
            listener.conflict();
        }
    }

    private static long revision(JsonNode answer) {
        return answer.path("header").path("revision").asLong();
    }

    private static String put(byte[] key, byte[] value) {
        return "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}";
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
