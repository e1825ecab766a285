package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonGenerator;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.history.HistoryPage;
import io.trivet.statemachine.storage.KeyRecord;
import java.io.IOException;
import java.time.Instant;

/** A page of history in JSON. What is not known of a change has no field. */
public final class HistoryJson {
    private HistoryJson() {}

    /**
     * @param cursor the cursor of the request
     * @param clusterMillis the cluster's time, from which remaining TTLs are computed
     */
    public static void write(JsonGenerator json, HistoryPage page, HistoryCursor cursor, long clusterMillis)
            throws IOException {
        json.writeStartObject();
        json.writeNumberField("revision", page.revision());
        json.writeArrayFieldStart("items");
        for (HistoryPage.Item item : page.items()) {
            write(json, item, cursor.request().withValues(), clusterMillis);
        }
        json.writeEndArray();
        ChangePosition rest = page.rest();
        json.writeBooleanField("more", rest != null);
        if (rest != null) {
            json.writeStringField(
                    "cursor", new HistoryCursor(cursor.request().before(rest), cursor.consistency()).encode());
        }
        json.writeNumberField("compacted_revision", page.compactedRevision());
        writeTime(json, "compacted_time", page.compactedMillis());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, HistoryPage.Item item, boolean withValue, long clusterMillis)
            throws IOException {
        json.writeStartObject();
        json.writeNumberField("revision", item.revision());
        writeTime(json, "time", item.stamp().millis());
        if (!item.stamp().author().isEmpty()) {
            json.writeStringField("author", item.stamp().author());
        }
        json.writeStringField("type", WatchFormat.type(item.kind()));
        KeyRecord record = item.record();
        if (record == null) {
            RecordJson.write(json, "key", item.key());
        } else {
            RecordJson.writeFields(json, item.key(), record, withValue, clusterMillis);
        }
        json.writeEndObject();
    }

    private static void writeTime(JsonGenerator json, String name, long millis) throws IOException {
        if (millis > 0) {
            json.writeStringField(name, Instant.ofEpochMilli(millis).toString());
        }
    }
}
