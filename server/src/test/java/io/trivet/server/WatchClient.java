package io.trivet.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Reads a watch as a browser does: an event with an id and without data only moves the id on. */
final class WatchClient implements AutoCloseable {
    /**
     * One event; what it does not have is empty.
     *
     * @param id only the revision in its id
     */
    record Event(String type, String id, String data) {
        @Override
        public String toString() {
            return (type + " " + id + " " + data).strip();
        }
    }

    private final HttpURLConnection connection;
    private BufferedReader lines;

    /** The id to come back with. */
    private String lastId = "";

    /** @param query behind {@code /v1/watch?} */
    WatchClient(int port, String query, String... headers) throws IOException {
        connection = (HttpURLConnection) URI.create(TestTls.SCHEME + "://127.0.0.1:" + port + "/v1/watch?" + query)
                .toURL()
                .openConnection();
        connection.setReadTimeout(30_000);
        for (int i = 0; i < headers.length; i += 2) {
            connection.setRequestProperty(headers[i], headers[i + 1]);
        }
    }

    int status() throws IOException {
        return connection.getResponseCode();
    }

    String header(String name) throws IOException {
        connection.getResponseCode();
        return connection.getHeaderField(name);
    }

    String line() throws IOException {
        if (lines == null) {
            lines = new BufferedReader(new InputStreamReader(
                    status() == 200 ? connection.getInputStream() : connection.getErrorStream(),
                    StandardCharsets.UTF_8));
        }
        return lines.readLine();
    }

    /** The next event, null at the end; comments are events without anything. */
    Event next() throws IOException {
        String type = "";
        String id = "";
        String data = "";
        for (String line = line(); line != null; line = line()) {
            if (line.isEmpty()) {
                lastId = id.isEmpty() ? lastId : id;
                return new Event(type, revision(id), data);
            } else if (line.startsWith("id: ")) {
                id = line.substring(4);
            } else if (line.startsWith("event: ")) {
                type = line.substring(7);
            } else if (line.startsWith("data: ")) {
                data = line.substring(6);
            } else if (!line.startsWith(":")) {
                throw new IOException("not an event: " + line);
            }
        }
        return null;
    }

    /** The next event with data, null at the end. */
    Event nextData() throws IOException {
        Event event = next();
        while (event != null && event.data().isEmpty()) {
            event = next();
        }
        return event;
    }

    String lastId() {
        return lastId;
    }

    /** The revision in {@link #lastId}. */
    String lastRevision() {
        return revision(lastId);
    }

    private static String revision(String id) {
        return id.split("@", 2)[0];
    }

    @Override
    public void close() {
        connection.disconnect();
    }
}
