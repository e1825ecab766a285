package io.trivet.server.http.v1;

import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.EntityTags;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.PartLimit;
import io.trivet.server.http.message.PercentEncoding;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.message.TransactionJson;
import io.trivet.server.http.message.TransactionLists;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/** {@code POST /v1/txn}, and the writes that are short forms of a transaction with one operation. */
public final class TransactionHandler {
    /** The maximum number of records that one revision may delete. */
    private static final int MAX_DELETED = 100_000;

    /** A last character that is a letter, a letter's accent or a digit, in any script. */
    private static final Pattern WORD_END = Pattern.compile("[\\p{L}\\p{M}\\p{N}]\\z");

    private final StoreAccess access;
    private final ClientWrites writes;

    public TransactionHandler(StoreAccess access, ClientWrites writes) {
        this.access = access;
        this.writes = writes;
    }

    public CompletableFuture<Response> transact(Request request) {
        PartLimit limit =
                PartLimit.ofTransaction(request.limits(), access.memory().budget());
        TransactionLists lists = new TransactionLists(request.body(), limit);
        return request.withParts(lists.parts(), () -> transact(request, TransactionJson.parse(request, lists)));
    }

    private CompletableFuture<Response> transact(Request request, Command.Transaction transaction) {
        if (!transaction.isWrite()) {
            request.setOnlyReads();
        }
        List<Operation> both = new ArrayList<>(transaction.then());
        both.addAll(transaction.otherwise());
        request.setSubjects(() -> AuditSubject.of(transaction, both));
        return run(request, transaction, (done, headers) -> {
            List<Operation> carriedOut = done.succeeded() ? transaction.then() : transaction.otherwise();
            request.setSubjects(() -> AuditSubject.of(transaction, carriedOut));
            return Response.json(200, headers, json -> TransactionJson.write(json, done, access.clusterMillis()));
        });
    }

    private CompletableFuture<Response> run(
            Request request,
            Command.Transaction transaction,
            BiFunction<Outcome.Transacted, Map<String, String>, Response> response) {
        return writes.transact(request, transaction).thenApply(outcome -> {
            Map<String, String> headers = new LinkedHashMap<>();
            return response.apply((Outcome.Transacted) Idempotency.requireDone(outcome, headers), headers);
        });
    }

    /** {@code DELETE /v1/kv}: deletes all records of a range, at one revision. */
    public CompletableFuture<Response> deleteRange(Request request) {
        KeyRange range = ListHandler.range(request.parameters());
        // Otherwise an unset shell variable could empty a store.
        if (range.start().length == 0 && request.parameters().bytes("start") != null) {
            throw ErrorResponses.badRequest(
                    "missing_parameter", "start is empty; to delete from the first key on, say start=%00");
        } else if (range.start().length == 0 && range.end() == null) {
            throw ErrorResponses.badRequest(
                    "missing_parameter", "say what to delete: prefix, start or end; start=%00 deletes everything");
        }
        int limit = (int) request.parameters().number("limit", 1, MAX_DELETED, 0);
        Operation delete = new Operation.DeleteRange(range, limit);
        return run(request, one(delete), (done, headers) -> {
            long count = ((OperationResult.Deleted) done.results().get(0)).count();
            headers.put("Kv-Deleted", String.valueOf(count));
            return Response.empty(204, headers);
        });
    }

    /**
     * {@code POST /v1/kv/{prefix}}: writes a record at a new key; such keys sort in the order in which they were
     * written.
     */
    public CompletableFuture<Response> append(Request request) {
        byte[] prefix = request.prefix();
        if (endsInWord(prefix)) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    "to write this key, send a PUT (curl -X PUT); a POST generates a new key, and needs a prefix that"
                            + " ends in a separator such as / or -");
        }
        Operation append =
                new Operation.Append(prefix, request.body(), KvHandler.contentType(request), Lifetimes.of(request));
        return run(request, one(append), (done, headers) -> {
            byte[] key = ((OperationResult.Appended) done.results().get(0)).key();
            headers.put("ETag", EntityTags.of(done.revision()));
            headers.put("Location", "/v1/kv/" + PercentEncoding.encodePath(key));
            return Response.empty(201, headers);
        });
    }

    /** Whether a path looks like a whole key. Such a POST is what {@code curl -d} sends without {@code -X PUT}. */
    private static boolean endsInWord(byte[] prefix) {
        return WORD_END.matcher(new String(prefix, StandardCharsets.UTF_8)).find();
    }

    private static Command.Transaction one(Operation operation) {
        return new Command.Transaction(List.of(), List.of(operation), List.of());
    }
}
