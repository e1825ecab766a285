package io.trivet.server.http.v1;

import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.EntityTags;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.ReadConditions;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.KvRead;
import io.trivet.server.service.ReadService;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code /get} and {@code /set}: the same keys in JSON, for values that are text. */
public final class JsonKvHandler {
    private static final String CONTENT_TYPE = "text/plain; charset=utf-8";

    private final ReadService reads;
    private final ClientWrites writes;

    public JsonKvHandler(ReadService reads, ClientWrites writes) {
        this.reads = reads;
        this.writes = writes;
    }

    public CompletableFuture<Response> get(Request request) {
        byte[] key = request.parameters().bytes("key");
        if (key == null) {
            throw ErrorResponses.badRequest("missing_parameter", "give the key as ?key=…");
        }
        ReadConditions conditions = ReadConditions.lenient(request);
        request.authorization().require(Access.READ, KeyRange.ofKey(request.checkedKey(key)));
        return reads.read(key, request.readOptions(), request.executor()).thenApply(read -> got(read, conditions));
    }

    private static Response got(KvRead read, ReadConditions conditions) {
        Map<String, String> headers = KvHandler.readHeaders(read);
        KeyRecord record = read.record();
        if (record == null) {
            throw ErrorResponses.keyNotFound(headers);
        }
        String value = Json.text(record.value());
        if (value == null) {
            throw ErrorResponses.notText(
                    "the value is not UTF-8 and cannot stand in JSON; read it at /v1/kv/{key}", headers);
        }
        if (conditions.isNotModified(record, headers)) {
            return Response.empty(304, headers);
        }
        return Response.json(200, headers, Json.object().put("message", value));
    }

    public CompletableFuture<Response> set(Request request) {
        JsonObject fields = JsonObject.parseTexts(request.body(), "key", "value");
        byte[] key = request.checkedKey(fields.requiredBytes("key"));
        request.setSubjects(() -> List.of(AuditSubject.ofKey(key)));
        byte[] value = request.checkedValue(fields.requiredBytes("value"));
        Command put = new Command.Put(key, value, CONTENT_TYPE, Condition.ALWAYS, Lifetimes.of(request));
        return writes.write(request, put)
                .thenApply(outcome -> Response.json(
                        200, setHeaders(request, outcome), Json.object().put("message", "OK")));
    }

    private static Map<String, String> setHeaders(Request request, Outcome ended) {
        Map<String, String> headers = new LinkedHashMap<>();
        Outcome outcome = Idempotency.requireDone(ended, headers);
        // After a PUT, the ETag would have to be that of the JSON (RFC 9110, section 9.3.4).
        if (!request.method().equals("PUT")) {
            headers.put("ETag", EntityTags.of(outcome.revision()));
        }
        return headers;
    }
}
