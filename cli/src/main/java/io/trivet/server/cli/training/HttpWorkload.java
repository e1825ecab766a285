package io.trivet.server.cli.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The requests of Trivet's own API. It uses the JDK's blocking client. The newer one runs on {@code CompletableFuture}, as a node does,
 * so the JVM would mix the profiles of the two.
 */
final class HttpWorkload implements Workload {
    private static final int KEYS = 30;

    private final List<URI> nodes;
    private final String token;
    private int requests;

    HttpWorkload(List<URI> nodes, String token) {
        this.nodes = nodes;
        this.token = token;
    }

    @Override
    public void pass(String prefix) throws IOException {
        HttpURLConnection watch = send("GET", "/v1/watch?limit=" + KEYS + "&prefix=" + prefix, "");
        try (InputStream events = watch.getInputStream()) {
            for (int i = 0; i < KEYS; i++) {
                use(prefix + i, i);
            }
            events.transferTo(OutputStream.nullOutputStream());
        }
        ask(200, "GET", "/v1/kv?limit=10&prefix=" + prefix, "");
        ask(200, "GET", "/v1/kv?prefix=" + prefix, "");
        ask(200, "GET", "/readyz", "");
        ask(200, "GET", "/metrics", "");
        ask(204, "DELETE", "/v1/kv?prefix=" + prefix, "");
    }

    private void use(String key, int number) throws IOException {
        String path = "/v1/kv/" + key;
        ask(201, "PUT", path, value());
        String etag = ask(204, "PUT", path, value()).getHeaderField("ETag");
        ask(200, "GET", path, "");
        ask(204, "PUT", path, value(), "If-Match", etag, "Idempotency-Key", key);
        ask(200, "POST", "/set", "{\"key\":\"" + key + "\",\"value\":\"" + value() + "\"}");
        ask(200, "GET", "/get?key=" + key, "");
        if (number % 3 == 0) {
            ask(412, "PUT", path, value(), "If-Match", etag);
            ask(200, "GET", path + "?consistency=stale", "");
            ask(200, "POST", "/v1/txn", transaction(key));
            ask(204, "PUT", path, value(), "Kv-Ttl", "1h");
            ask(204, "DELETE", path, "");
            ask(404, "GET", path, "");
        }
    }

    private static String transaction(String key) {
        return String.format(Locale.ROOT, """
                {"compare": [{"key": "%1$s", "exists": true}],
                 "then": [{"op": "put", "key": "%1$s", "value": "%2$s"}],
                 "else": [{"op": "get", "key": "%1$s"}]}""", key, value());
    }

    private static String value() {
        return "v".repeat(ThreadLocalRandom.current().nextInt(1, 600));
    }

    /** @param headers alternating names and values */
    private HttpURLConnection ask(int expected, String method, String path, String body, String... headers)
            throws IOException {
        HttpURLConnection request = send(method, path, body, headers);
        int status = request.getResponseCode();
        try (InputStream response = status < 400 ? request.getInputStream() : request.getErrorStream()) {
            if (response != null) { // an error may have no body
                response.transferTo(OutputStream.nullOutputStream());
            }
        }
        if (status != expected) {
            throw new IOException(method + " " + request.getURL() + " has the status " + status + ", not " + expected);
        }
        return request;
    }

    private HttpURLConnection send(String method, String path, String body, String... headers) throws IOException {
        URI uri = nodes.get(requests++ % nodes.size()).resolve(path);
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setRequestMethod(method);
        request.setRequestProperty("Accept", "*/*");
        request.setRequestProperty("Authorization", "Bearer " + token);
        for (int i = 0; i < headers.length; i += 2) {
            request.setRequestProperty(headers[i], headers[i + 1]);
        }
        if (!body.isEmpty()) {
            request.setDoOutput(true);
            try (OutputStream out = request.getOutputStream()) {
                out.write(body.getBytes(StandardCharsets.UTF_8));
            }
        }
        return request;
    }
}
