package io.trivet.server.http.v1;

import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.HistoryCursor;
import io.trivet.server.http.message.HistoryJson;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.history.HistoryRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@code GET /v1/history}: the changes of a key or a prefix, newest first. */
public final class HistoryHandler {
    public static final String PATH = "/v1/history";

    private static final List<String> NOT_WITH_CURSOR =
            List.of("key", "prefix", "keys_only", "consistency", "max_stale", "revision", "at");

    private final ListService lists;

    public HistoryHandler(ListService lists) {
        this.lists = lists;
    }

    public CompletableFuture<Response> get(Request request) {
        Parameters parameters = request.parameters();
        int limit = ListHandler.pageLimit(request);
        ReadOptions options = request.readOptions();
        String text = parameters.text("cursor");
        if (text == null) {
            boolean withValues = !ListHandler.flag(parameters, "keys_only");
            HistoryRequest first =
                    new HistoryRequest(range(request), HistoryRequest.END, withValues, limit, ListHandler.PAGE_BYTES);
            return page(request, new HistoryCursor(first, options.consistency()), options);
        }
        ListHandler.refuse(parameters, NOT_WITH_CURSOR, "cursor");
        HistoryCursor cursor = HistoryCursor.decode(text, limit, ListHandler.PAGE_BYTES);
        request.setSubjects(() -> List.of(AuditSubject.ofRange(cursor.request().range())));
        // Any node can continue once it has reached the cursor.
        long reached = Math.max(options.minRevision(), cursor.request().before().revision());
        return page(
                request,
                cursor,
                new ReadOptions(cursor.consistency(), null, reached, 0, options.timeout(), options.queueTimeout()));
    }

    private static KeyRange range(Request request) {
        byte[] key = request.parameters().bytes("key");
        byte[] prefix = request.parameters().bytes("prefix");
        if (key != null) {
            ListHandler.refuse(request.parameters(), List.of("prefix"), "key");
            return KeyRange.ofKey(request.checkedKey(key));
        } else if (prefix == null) {
            throw ErrorResponses.badRequest("missing_parameter", "give a key, or a prefix, which may be empty");
        }
        return KeyRange.ofPrefix(prefix);
    }

    private CompletableFuture<Response> page(Request request, HistoryCursor cursor, ReadOptions options) {
        request.authorization().require(Access.READ, cursor.request().range());
        return lists.history(cursor.request(), options, request.executor())
                .thenApply(read -> Response.json(
                        200,
                        KvHandler.readHeaders(read.revision(), options.consistency(), read.staleness()),
                        json -> HistoryJson.write(json, read.result(), cursor, lists.clusterMillis())));
    }
}
