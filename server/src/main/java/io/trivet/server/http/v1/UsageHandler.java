package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.QuotaJson;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.usage.UsageReport;
import io.trivet.server.service.usage.UsageService;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageQuery;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** {@code GET /v1/usage}: the largest prefixes and records, and the quotas, among the keys that the token may read. */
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
                (int) parameters.number("depth", 0, UsageQuery.MAX_DEPTH, UsageQuery.DEFAULT_DEPTH),
                (int) parameters.number("limit", 1, UsageQuery.MAX_LIMIT, UsageQuery.DEFAULT_LIMIT));
        ReadOptions options = request.readOptions();
        return usage.scan(query, options, request.waitingClient(), request.executor())
                .thenApply(scanned -> {
                    Map<String, String> headers = KvHandler.readHeaders(
                            scanned.report().usage().revision(), options.consistency(), scanned.staleness());
                    return Response.json(200, headers, json(scanned.report()));
                });
    }

    /** The body of the response. {@code trivet usage --json} prints the same. */
    public static ObjectNode json(UsageReport report) {
        Usage usage = report.usage();
        ObjectNode json = Json.object().put("revision", usage.revision());
        put(json, usage.all());
        ArrayNode records = json.putArray("records");
        for (Usage.Key key : usage.records()) {
            ObjectNode record = records.addObject();
            RecordJson.put(record, "key", key.key());
            put(record, key.size());
        }
        ArrayNode quotas = json.putArray("quotas");
        report.quotas().forEach(quota -> quotas.add(QuotaJson.of(quota)));
        json.put("history_revision", usage.historyRevision());
        UsageReport.Retention retention = report.retention();
        if (retention != null) {
            json.putObject("retention")
                    .put("revisions_left", retention.revisionsLeft())
                    .put("min_age", retention.minAge().toMillis() + "ms");
        }
        UsageReport.Files files = report.files();
        if (files != null) {
            json.putObject("files").put("bytes", files.bytes()).put("max_bytes", files.maxBytes());
        }
        return json;
    }

    private static void put(ObjectNode json, Usage.Prefix prefix) {
        RecordJson.put(json, "prefix", prefix.prefix());
        put(json, prefix.size());
        ArrayNode prefixes = json.putArray("prefixes");
        prefix.prefixes().forEach(below -> put(prefixes.addObject(), below));
        if (!prefix.prefixes().isEmpty() && prefix.rest().total() > 0) {
            put(json.putObject("rest"), prefix.rest());
        }
    }

    private static void put(ObjectNode json, Usage.Size size) {
        json.put("keys", size.keys()).put("bytes", size.bytes()).put("history_bytes", size.historyBytes());
    }
}
