package io.trivet.bench.crowd;

import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** A client of Trivet's HTTP API, with a connection for each request. It sets no timeout, so the node's default applies. */
record Http(Crowd crowd, URI address) {

    Http(Crowd crowd) {
        this(crowd, crowd.server.address());
    }

    void get(String target, long leastBytes) throws IOException {
        send("GET", target, new byte[0], 200, leastBytes);
    }

    /** Sends a request until the node does not refuse it. */
    void send(String method, String target, byte[] body, int status, long leastBytes) throws IOException {
        while (!attempt(method, target, body, status, leastBytes)) {
            Poll.pause(Duration.ofSeconds(1));
        }
    }

    /**
     * Sends a request once, and reads its response.
     *
     * @return false if the node refused it
     * @throws IOException if the response has another status, or is too short
     */
    boolean attempt(String method, String target, byte[] body, int status, long leastBytes) throws IOException {
        HttpURLConnection http = open(target);
        http.setRequestMethod(method);
        http.setRequestProperty("Accept", "application/x-ndjson");
        http.setRequestProperty("Connection", "close");
        if (body.length > 0) {
            http.setRequestProperty("Content-Type", "application/json");
            http.setDoOutput(true);
            http.setFixedLengthStreamingMode(body.length);
            http.getOutputStream().write(body);
        }
        int actual = http.getResponseCode();
        try (InputStream content = actual < 400 ? http.getInputStream() : http.getErrorStream()) {
            if (actual != status) {
                requireRefusal(target, actual, new String(content.readNBytes(500), StandardCharsets.UTF_8));
                return false;
            }
            long bytes = content.transferTo(OutputStream.nullOutputStream());
            if (bytes < leastBytes) {
                throw new IOException(target + " ended after " + bytes + " bytes");
            }
            return true;
        }
    }

    /** A node sends one backup at a time whatever its load, so that refusal does not count. */
    private void requireRefusal(String target, int status, String problem) throws IOException {
        if (status == 503 && problem.contains("overloaded")) {
            crowd.refusals.incrementAndGet();
        } else if (status != 429 || !problem.contains("backup_running")) {
            throw new IOException(target + ": " + status + " " + problem);
        }
    }

    String metrics() throws IOException {
        try (InputStream text = open("/metrics").getInputStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private HttpURLConnection open(String target) throws IOException {
        HttpURLConnection http =
                (HttpURLConnection) address.resolve(target).toURL().openConnection();
        if (http instanceof HttpsURLConnection https) { // otherwise it trusts only the first cluster of this JVM
            https.setSSLSocketFactory((SSLSocketFactory) SSLSocketFactory.getDefault());
        }
        crowd.server.token().ifPresent(secret -> http.setRequestProperty("Authorization", "Bearer " + secret));
        return http;
    }
}
