package io.trivet.server.http.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.usage.UsageReport;
import io.trivet.server.service.usage.UsageService;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageQuery;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** {@code GET /v1/usage}: the largest prefixes and records among the keys that the token may read. */
public final class UsageHandler {
    public static final String PATH = "/v1/usage";

    private final UsageService usage;

    public UsageHandler(UsageService usage) {
        this.usage = usage;
    }

    public CompletableFuture<Response> get(Request request) {
        Parameters parameters = request.parameters();
        UsageQuery query = new UsageQuery(
                Objects.requireNonNullElse(parameters.bytes("prefix"), new byte[0]),
                LockListHandler.readable(request.authorization()),
                depth(parameters),
                (int) ListHandler.limit(parameters, UsageQuery.MAX_LIMIT, UsageQuery.DEFAULT_LIMIT));
        ReadOptions options = request.readOptions();
        return usage.scan(query, options, request.waitingClient(), request.executor())
                .thenApply(scanned -> {
                    Map<String, String> headers = new LinkedHashMap<>();
                    headers.put(
                            "Kv-Revision",
                            String.valueOf(scanned.report().usage().revision()));
                    KvHandler.putConsistency(headers, options.consistency(), scanned.staleness());
                    return Response.json(200, headers, json -> write(json, scanned.report()));
                });
    }

    private static int depth(Parameters parameters) {
        String text = parameters.text("depth");
        if (text == null) {
            return UsageQuery.DEFAULT_DEPTH;
        } else if (!text.matches("0|[1-9][0-9]?") || Integer.parseInt(text) > UsageQuery.MAX_DEPTH) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    "depth must be a whole number from 0 to " + UsageQuery.MAX_DEPTH + ", but is '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    /** Writes the body of the response. {@code trivet usage --json} prints the same. */
    public static void write(JsonGenerator json, UsageReport report) throws IOException {
        Usage usage = report.usage();
        json.writeStartObject();
        json.writeNumberField("revision", usage.revision());
        writeFields(json, usage.all());
        json.writeArrayFieldStart("records");
        for (Usage.Key key : usage.records()) {
            json.writeStartObject();
            RecordJson.write(json, "key", key.key());
            writeFields(json, key.size());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeNumberField("history_revision", usage.historyRevision());
        UsageReport.Retention retention = report.retention();
        if (retention != null) {
            json.writeObjectFieldStart("retention");
            json.writeNumberField("revisions_left", retention.revisionsLeft());
            json.writeStringField("min_age", retention.minAge().toMillis() + "ms");
            json.writeEndObject();
        }
        UsageReport.Files files = report.files();
        if (files != null) {
            json.writeObjectFieldStart("files");
            json.writeNumberField("bytes", files.bytes());
            json.writeNumberField("max_bytes", files.maxBytes());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void writeFields(JsonGenerator json, Usage.Prefix prefix) throws IOException {
        RecordJson.write(json, "prefix", prefix.prefix());
        writeFields(json, prefix.size());
        json.writeArrayFieldStart("prefixes");
        for (Usage.Prefix below : prefix.prefixes()) {
            json.writeStartObject();
            writeFields(json, below);
            json.writeEndObject();
        }
        json.writeEndArray();
        if (!prefix.prefixes().isEmpty() && prefix.rest().total() > 0) {
            json.writeObjectFieldStart("rest");
            writeFields(json, prefix.rest());
            json.writeEndObject();
        }
    }

    private static void writeFields(JsonGenerator json, Usage.Size size) throws IOException {
        json.writeNumberField("keys", size.keys());
        json.writeNumberField("bytes", size.bytes());
        json.writeNumberField("history_bytes", size.historyBytes());
    }
}
