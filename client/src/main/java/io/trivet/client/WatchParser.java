package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.client.WatchEvent.Change;
import io.trivet.client.WatchEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Parses the lines of a watch into events, across all its connections. One thread at a time. */
final class WatchParser {
    private static final int NONE = -1;

    private final Consumer<WatchEvent> listener;
    private final boolean deliversProgress;

    /** Everything up to this revision was delivered. */
    private volatile long last = NONE;

    /** The cluster incarnation of {@link #last}, or of the revision at which the watch starts; empty if no node has named it. */
    private volatile String incarnation;

    /** The cluster incarnation of the current connection. It replaces a known one only with a complete state. */
    private String connectedTo = "";

    /** The changes of a revision that comes in several lines. It is delivered as a whole. */
    private List<Change> parts = new ArrayList<>();

    private boolean resets;

    WatchParser(Consumer<WatchEvent> listener, boolean deliversProgress, String incarnation) {
        this.incarnation = incarnation;
        this.listener = listener;
        this.deliversProgress = deliversProgress;
    }

    long last() {
        return last;
    }

    String incarnation() {
        return incarnation;
    }

    /**
     * Starts parsing a new connection.
     *
     * @param isReset whether the state follows from its beginning
     * @param named the incarnation in the response
     */
    synchronized void opened(boolean isReset, String named) {
        connectedTo = named;
        if (incarnation.isEmpty()) {
            incarnation = named;
        }
        parts = new ArrayList<>();
        resets = isReset;
    }

    /** Sets the revision after which delivery starts. Nothing may have been delivered yet. */
    void beginAfter(long revision) {
        last = revision;
    }

    synchronized void line(byte[] text) {
        if (resets) {
            resets = false;
            listener.accept(new WatchEvent(Kind.RESET, 0, List.of()));
        }
        JsonNode json = Json.parse(text);
        long revision = json.path("revision").asLong();
        if (json.has("problem")) { // the stream closes next, and the reconnect gets the error
            return;
        } else if (json.has("reset")) {
            last = NONE;
            listener.accept(new WatchEvent(Kind.RESET, 0, List.of()));
        } else if (json.has("synced")) {
            incarnation = connectedTo;
            last = revision;
            listener.accept(new WatchEvent(Kind.SYNCED, revision, List.of()));
        } else if (json.has("initial")) {
            deliver(Kind.STATE, revision, changes(json));
        } else {
            parts.addAll(changes(json));
            if (!json.has("more")) {
                List<Change> whole = parts;
                parts = new ArrayList<>();
                if (revision > last) { // otherwise an abandoned connection has delivered it
                    deliver(Kind.CHANGE, revision, whole);
                    last = revision;
                }
            }
        }
    }

    private void deliver(Kind kind, long revision, List<Change> changes) {
        if (!changes.isEmpty() || (deliversProgress && kind == Kind.CHANGE)) {
            listener.accept(new WatchEvent(kind, revision, changes));
        }
    }

    private static List<Change> changes(JsonNode json) {
        List<Change> changes = new ArrayList<>();
        for (JsonNode change : json.path("changes")) {
            WatchEvent.Type type =
                    WatchEvent.Type.valueOf(change.path("type").asText().toUpperCase(Locale.ROOT));
            changes.add(new Change(
                    type,
                    Json.key(change, "key"),
                    type == WatchEvent.Type.PUT ? Json.record(change) : null,
                    previous(change.path("previous"))));
        }
        return changes;
    }

    private static @Nullable KeyValue previous(JsonNode json) {
        return json.isObject() ? Json.record(json) : null;
    }
}
