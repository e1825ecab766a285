package io.trivet.torture.watch;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The server-sent events of one response, as they arrive. */
final class EventStream implements Closeable {

    /** Under load there are always events, so a node that is silent for this long is hanging. */
    private static final int SILENCE_MILLIS = 1_500;

    /** One event. Its missing fields are empty. */
    record Message(String id, String type, String data) {}

    private final HttpURLConnection connection;
    private final String refusal;
    private final BufferedReader lines;

    /**
     * Sends the request.
     *
     * @param token empty for none
     * @param lastId the last id that the client has; empty for none
     * @throws IOException when there is no response
     */
    EventStream(URI uri, String token, String lastId) throws IOException {
        connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(SILENCE_MILLIS);
        connection.setReadTimeout(SILENCE_MILLIS);
        connection.setRequestProperty("Accept", "text/event-stream");
        if (!token.isEmpty()) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        if (!lastId.isEmpty()) {
            connection.setRequestProperty("Last-Event-ID", lastId);
        }
        int status = connection.getResponseCode();
        InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream();
        lines = new BufferedReader(
                new InputStreamReader(body == null ? InputStream.nullInputStream() : body, StandardCharsets.UTF_8));
        refusal = status == HttpURLConnection.HTTP_OK ? "" : status + " " + lines.readLine();
    }

    /** The status and the first line of an error response; empty if there is a stream. */
    String refusal() {
        return refusal;
    }

    /** The newest revision when the stream began; -1 if the node does not serve. */
    long revision() {
        return connection.getHeaderFieldLong("Kv-Revision", -1);
    }

    /**
     * The next event; null at the end.
     *
     * @throws IOException when the stream is aborted, or silent for too long
     */
    @Nullable Message next() throws IOException {
        String id = "";
        String type = "";
        String data = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith("id: ")) {
                id = line.substring(4);
            } else if (line.startsWith("event: ")) {
                type = line.substring(7);
            } else if (line.startsWith("data: ")) {
                data = line.substring(6);
            } else if (line.isEmpty()) {
                return new Message(id, type, data);
            }
        }
        return null;
    }

    @Override
    public void close() {
        connection.disconnect();
    }
}
