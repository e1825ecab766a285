package io.trivet.bench.load.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.ResponseListener;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** Reads and writes records at {@code /v1/kv/}, and renews leases, over one connection to one node. */
public final class KvConnection extends HttpConnection {

    private static final String RECORDS = "/v1/kv/";

    private final String query;

    /** @param consistency of reads, as in the API */
    public KvConnection(EventLoop loop, URI node, String consistency) {
        super(loop, node);
        this.query = "?consistency=" + consistency;
    }

    @Override
    public void get(byte[] key, ResponseListener listener) {
        get(path(key) + query, listener, KvConnection::read);
    }

    @Override
    public void set(byte[] key, byte[] value, ResponseListener listener) {
        send("PUT " + path(key), "", value, listener, KvConnection::written);
    }

    @Override
    public void compareAndSet(byte[] key, byte[] value, long revision, ResponseListener listener) {
        String condition = "If-Match: \"" + revision + "\"\r\n";
        send("PUT " + path(key), condition, value, listener, KvConnection::written);
    }

    @Override
    public void list(byte[] start, byte[] end, int limit, ResponseListener listener) {
        String range = "&start=" + text(start) + "&end=" + text(end) + "&limit=" + limit;
        get("/v1/kv" + query + range, listener, ifOk(KvConnection::listed));
    }

    @Override
    public void setAll(List<Entry> records, long revision, ResponseListener listener) {
        StringBuilder body = new StringBuilder("{");
        if (revision != 0) {
            body.append("\"compare\":[{\"key\":\"").append(text(records.get(0).key()));
            body.append("\",\"mod_revision\":").append(revision).append("}],");
        }
        String next = "\"then\":[";
        for (Entry record : records) {
            body.append(next).append("{\"op\":\"put\",\"key\":\"").append(text(record.key()));
            body.append("\",\"value_base64\":\"")
                    .append(Base64.getEncoder().encodeToString(record.value()))
                    .append("\"}");
            next = ",";
        }
        byte[] bytes = body.append("]}").toString().getBytes(StandardCharsets.US_ASCII);
        send("POST /v1/txn", "", bytes, listener, ifOk(KvConnection::transacted));
    }

    @Override
    public void renew(long lease, ResponseListener listener) {
        String path = "/v1/leases/" + Long.toHexString(lease) + "/keepalive";
        send("POST " + path, "", new byte[0], listener, KvConnection::renewed);
    }

    private static String text(byte[] key) {
        return new String(key, StandardCharsets.US_ASCII);
    }

    /** The keys of {@link Keyspace} need no percent-encoding. */
    private static String path(byte[] key) {
        return RECORDS + text(key);
    }

    /** Returns the revision in a response's ETag, such as {@code "12"}; 0 without one. */
    private static long etag(FullHttpResponse response) {
        String tag = response.headers().get(HttpHeaderNames.ETAG);
        return tag == null ? 0 : Long.parseLong(tag, 1, tag.length() - 1, 10);
    }

    private static void read(FullHttpResponse response, ResponseListener listener) {
        switch (response.status().code()) {
            case 200 -> listener.value(ByteBufUtil.getBytes(response.content()), etag(response));
            case 404 -> listener.missing();
            default -> listener.failed(errorCode(response));
        }
    }

    private static void written(FullHttpResponse response, ResponseListener listener) {
        switch (response.status().code()) {
            case 201, 204 -> listener.written(etag(response));
            case 412 -> listener.conflict();
            default -> listener.failed(errorCode(response));
        }
    }

    private static void renewed(FullHttpResponse response, ResponseListener listener) throws IOException {
        switch (response.status().code()) {
            case 200 ->
                listener.renewed(
                        HexFormat.fromHexDigitsToLong(json(response).path("id").asText()));
            case 404 -> listener.renewed(0);
            default -> listener.failed(errorCode(response));
        }
    }

    private static void transacted(FullHttpResponse response, ResponseListener listener) throws IOException {

        JsonNode body = json(response);
        if (body.path("succeeded").asBoolean()) {
            listener.written(body.path("revision").asLong());
        } else {
            listener.conflict();
        }
    }

    private static void listed(FullHttpResponse response, ResponseListener listener) throws IOException {

        List<Entry> records = new ArrayList<>();
        try (JsonParser json = JSON.createParser(ByteBufUtil.getBytes(response.content()))) {
            byte[] key = {};
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token != JsonToken.VALUE_STRING) {
                    continue;
                }
                switch (json.currentName()) {
                    case "key" -> key = json.getText().getBytes(StandardCharsets.US_ASCII);
                    case "value" -> records.add(new Entry(key, json.getText().getBytes(StandardCharsets.UTF_8)));
                    case "value_base64" -> records.add(new Entry(key, json.getBinaryValue()));
                    default -> {}
                }
            }
        }
        listener.page(records);
    }
}
