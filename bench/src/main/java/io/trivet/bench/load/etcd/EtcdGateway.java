package io.trivet.bench.load.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.generator.ResponseListener;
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
    public void get(byte[] key, ResponseListener listener) {
        call("range", "{\"key\":\"" + base64(key) + range, listener, EtcdGateway::found);
    }

    @Override
    public void set(byte[] key, byte[] value, ResponseListener listener) {
        call("put", put(key, value), listener, (response, to) -> to.written(revision(response)));
    }

    @Override
    public void setAll(List<Entry> records, long revision, ResponseListener listener) {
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
    public void list(byte[] start, byte[] end, int limit, ResponseListener listener) {
        String to = "\",\"range_end\":\"" + base64(end) + "\",\"limit\":\"" + limit;
        call("range", "{\"key\":\"" + base64(start) + to + range, listener, EtcdGateway::listed);
    }

    private void call(
            String name, String json, ResponseListener listener, BiConsumer<JsonNode, ResponseListener> success) {
        Reading reading = ifOk((response, to) -> success.accept(json(response), to));
        send("POST /v3/kv/" + name, "", json.getBytes(StandardCharsets.US_ASCII), listener, reading);
    }

    private static void found(JsonNode response, ResponseListener listener) {
        JsonNode record = response.path("kvs").path(0);
        if (record.isMissingNode()) {
            listener.missing();
        } else {
            listener.value(decoded(record, "value"), record.path("mod_revision").asLong());
        }
    }

    private static void listed(JsonNode response, ResponseListener listener) {
        List<Entry> records = new ArrayList<>();
        for (JsonNode record : response.path("kvs")) {
            records.add(new Entry(decoded(record, "key"), decoded(record, "value")));
        }
        listener.page(records);
    }

    private static byte[] decoded(JsonNode record, String field) {
        return Base64.getDecoder().decode(record.path(field).asText());
    }

    private static void compared(JsonNode response, ResponseListener listener) {
        if (response.path("succeeded").asBoolean()) {
            listener.written(revision(response));
        } else {
            listener.conflict();
        }
    }

    private static long revision(JsonNode response) {
        return response.path("header").path("revision").asLong();
    }

    private static String put(byte[] key, byte[] value) {
        return "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}";
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
