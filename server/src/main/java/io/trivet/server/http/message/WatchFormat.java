package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.KeyRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Encodes the messages of a watch: server-sent events, or the same objects as lines of JSON. A client that has received
 * an {@code id} has received everything up to that revision.
 *
 * @param events whether to write server-sent events
 * @param previous whether each change includes the previous record
 * @param values whether records include their values
 * @param ids makes the ids of server-sent events
 * @param access supplies the cluster's time, from which remaining TTLs are computed
 */
public record WatchFormat(boolean events, boolean previous, boolean values, EventIds ids, StoreAccess access) {
    private static final long NO_ID = -1;

    /** The maximum size of a message, unless a single change is larger. */
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    /**
     * The changes of a revision, in several messages if they are long.
     *
     * @param more whether further changes of this revision follow
     */
    public byte[] changes(long revision, List<KeyChange> changes, boolean more) {
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        for (KeyChange change : changes) {
            byte[] json = json(change);
            if (part.size() > 0 && part.size() + json.length > MAX_MESSAGE_BYTES) {
                messages.writeBytes(part(revision, part, true));
                part.reset();
            }
            add(part, json);
        }
        messages.writeBytes(part(revision, part, more));
        return messages.toByteArray();
    }

    private byte[] part(long revision, ByteArrayOutputStream changes, boolean more) {
        return message(
                "",
                more ? NO_ID : revision,
                "{\"revision\":" + revision + ",\"changes\":[",
                changes.toByteArray(),
                more ? "],\"more\":true}" : "]}");
    }

    private static void add(ByteArrayOutputStream list, byte[] json) {
        if (list.size() > 0) {
            list.write(',');
        }
        list.writeBytes(json);
    }

    /** A part of the initial state. */
    public byte[] state(long revision, List<KeyChange> records) {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        records.forEach(record -> add(list, json(record)));
        String begin = "{\"revision\":" + revision + ",\"initial\":true,\"changes\":[";
        return message("", NO_ID, begin, list.toByteArray(), "]}");
    }

    /** The message that says that the initial state is complete. */
    public byte[] synced(long revision) {
        ObjectNode json = Json.object();
        if (!events) {
            json.put("synced", true);
        }
        return message("synced", revision, json.put("revision", revision));
    }

    /** The message that makes the client discard its state. */
    public byte[] reset() {
        return message("reset", NO_ID, events ? Json.object() : Json.object().put("reset", true));
    }

    public byte[] problem(Throwable failure) {
        ObjectNode problem = ErrorResponses.json(failure);
        return message("problem", NO_ID, events ? problem : Json.object().set("problem", problem));
    }

    /** The message that says that there were no other changes up to this revision. */
    public byte[] progress(long revision) {
        return events ? text("id: " + ids.of(revision) + "\n\n") : changes(revision, List.of(), false);
    }

    /** The keep-alive message that is sent while the initial state is incomplete. */
    public byte[] keepAlive(long revision) {
        return events ? text(":\n\n") : state(revision, List.of());
    }

    private byte[] json(KeyChange change) {
        return Json.bytes(json -> write(json, change));
    }

    private void write(JsonGenerator json, KeyChange change) throws IOException {
        json.writeStartObject();
        json.writeStringField("type", type(change.kind()));
        KeyRecord record = change.record();
        if (record == null) {
            RecordJson.write(json, "key", change.key());
        } else {
            RecordJson.writeFields(json, change.key(), record, values, access.clusterMillis());
        }
        if (previous) {
            KeyRecord before = change.previous();
            json.writeFieldName("previous");
            if (before == null) {
                json.writeNull();
            } else {
                RecordJson.write(json, change.key(), before, values, access.clusterMillis());
            }
        }
        json.writeEndObject();
    }

    static String type(Change.Kind kind) {
        return switch (kind) {
            case PUT, RECREATE -> "put";
            case DELETE -> "delete";
            case EXPIRE -> "expire";
        };
    }

    private byte[] message(String event, long id, ObjectNode json) {
        return message(event, id, "", Json.bytes(out -> out.writeTree(json)), "");
    }

    /** Frames a message whose JSON comes in three pieces, of which the middle one may be long. */
    private byte[] message(String event, long id, String begin, byte[] middle, String end) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(middle.length + 128);
        if (events) {
            out.writeBytes(text((event.isEmpty() ? "" : "event: " + event + "\n")
                    + (id == NO_ID ? "" : "id: " + ids.of(id) + "\n")
                    + "data: "));
        }
        out.writeBytes(text(begin));
        out.writeBytes(middle);
        out.writeBytes(text(end + (events ? "\n\n" : "\n")));
        return out.toByteArray();
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
