package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.QuotaJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.outcome.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/quotas}: the limits on the current records under prefixes. */
public final class QuotaHandler {
    public static final String PATH = "/v1/quotas";

    /** The list of all quotas is one response, so their prefixes must be short. */
    private static final int MAX_PREFIX_BYTES = 1 << 10;

    private final ListService lists;
    private final ClientWrites writes;

    public QuotaHandler(ListService lists, ClientWrites writes) {
        this.lists = lists;
        this.writes = writes;
    }

    /** Lists the quotas of the prefixes that the token may read whole. */
    public CompletableFuture<Response> list(Request request) {
        List<KeyRange> readable = KeyRange.union(LockListHandler.readable(request.authorization()));
        ReadOptions options = request.readOptions();
        return lists.view(options, request.executor(), StoreView::quotas).thenApply(read -> {
            ObjectNode json = Json.object();
            ArrayNode quotas = json.putArray("quotas");
            read.result().stream()
                    .filter(quota ->
                            readable.stream().anyMatch(range -> range.contains(KeyRange.ofPrefix(quota.prefix()))))
                    .forEach(quota -> quotas.add(QuotaJson.of(quota)));
            return Response.json(
                    200, KvHandler.readHeaders(read.revision(), options.consistency(), read.staleness()), json);
        });
    }

    public CompletableFuture<Response> set(Request request) {
        return writes.write(request, QuotaJson.parse(prefix(request), request.body()))
                .thenApply(result -> {
                    Map<String, String> headers = new LinkedHashMap<>();
                    Outcome.QuotaWritten written = (Outcome.QuotaWritten) Idempotency.requireDone(result, headers);
                    return Response.json(200, headers, QuotaJson.of(written.quota()));
                });
    }

    public CompletableFuture<Response> remove(Request request) {
        return writes.write(request, Command.SetQuota.removal(prefix(request))).thenApply(result -> {
            Map<String, String> headers = new LinkedHashMap<>();
            Idempotency.requireDone(result, headers);
            return Response.empty(204, headers);
        });
    }

    private static byte[] prefix(Request request) {
        byte[] prefix = request.parameters().bytes("prefix");
        if (prefix == null) {
            throw ErrorResponses.badRequest(
                    "missing_parameter", "prefix is missing; an empty one means the whole store");
        } else if (prefix.length > MAX_PREFIX_BYTES) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter", "the prefix of a quota has at most " + MAX_PREFIX_BYTES + " bytes");
        }
        return prefix;
    }
}
