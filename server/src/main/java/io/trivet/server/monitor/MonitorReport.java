package io.trivet.server.monitor;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * What a member sends to the monitors of all members. It travels as JSON, so a later release may add to it.
 *
 * @param uptimeMillis how long its counters have been running
 * @param metrics what {@link io.trivet.server.metrics.Metrics#read} returns, by the text of the selector
 * @param load its response to {@code GET /v1/load}
 */
record MonitorReport(long uptimeMillis, Map<String, double[]> metrics, ObjectNode load) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    byte[] encode() {
        try {
            return JSON.writeValueAsBytes(this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static MonitorReport decode(byte[] bytes) throws IOException {
        return JSON.readValue(bytes, MonitorReport.class);
    }
}
