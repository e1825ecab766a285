package io.trivet.server.http.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.trivet.server.auth.Authorization;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.KvLocks;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.locks.LockList;
import io.trivet.statemachine.locks.LockList.Client;
import io.trivet.statemachine.locks.LockList.Kind;
import io.trivet.statemachine.locks.LockList.Lock;
import io.trivet.statemachine.locks.LockList.Written;
import io.trivet.statemachine.locks.LockQuery;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code GET /v1/locks}: the locks and elections of both APIs that the token may read, with their holders and waiters. */
public final class LockListHandler {
    public static final String PATH = "/v1/locks";

    /** The limit of rows to scan. Enough for about 100,000 small records that expire, wherever their keys are. */
    private static final long MAX_ROWS = 1_000_000;

    private final ListService lists;

    public LockListHandler(ListService lists) {
        this.lists = lists;
    }

    public CompletableFuture<Response> get(Request request) {
        Parameters parameters = request.parameters();
        int limit = ListHandler.pageLimit(request);
        LockQuery query =
                new LockQuery(ListHandler.range(parameters), readable(request.authorization()), limit, MAX_ROWS);
        ReadOptions options = request.readOptions();
        return lists.locks(query, options, request.executor()).thenApply(read -> {
            Map<String, String> headers =
                    KvHandler.readHeaders(read.list().revision(), options.consistency(), read.staleness());
            return Response.json(200, headers, json -> write(json, read));
        });
    }

    /**
     * The ranges that a token may read. Refuses a token that may read no key, because an empty result would suggest
     * that there is nothing.
     */
    static List<KeyRange> readable(Authorization authorization) {
        authorization.requireSome(Access.READ);
        return authorization.allowsAll() ? List.of(KeyRange.ALL) : authorization.keys(Access.READ);
    }

    private static void write(JsonGenerator json, KvLocks read) throws IOException {
        LockList list = read.list();
        json.writeStartObject();
        json.writeNumberField("revision", list.revision());
        json.writeArrayFieldStart("locks");
        for (Lock lock : list.locks()) {
            write(json, lock, read.clusterMillis());
        }
        json.writeEndArray();
        json.writeBooleanField("more", list.more());
        json.writeBooleanField("complete", list.isComplete());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Lock lock, long clusterMillis) throws IOException {
        json.writeStartObject();
        json.writeStringField("kind", lock.kind().name().toLowerCase(Locale.ROOT));
        RecordJson.write(json, "key", lock.name());
        json.writeFieldName("holder");
        write(json, lock.kind(), lock.holder(), clusterMillis);
        json.writeNumberField("waiting", lock.waiting());
        json.writeArrayFieldStart("waiters");
        for (Client waiter : lock.waiters()) {
            write(json, lock.kind(), waiter, clusterMillis);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Kind kind, Client client, long clusterMillis) throws IOException {
        json.writeStartObject();
        RecordJson.write(json, "value", client.value());
        if (client.value().length < client.valueBytes()) {
            json.writeNumberField("value_bytes", client.valueBytes());
        }
        Written record = client.record();
        if (record != null) {
            json.writeNumberField("token", record.createRevision());
            if (record.modifiedMillis() > 0) {
                json.writeStringField(
                        timeField(kind, record),
                        Instant.ofEpochMilli(record.modifiedMillis()).toString());
            }
            ExpiryTime expiry = record.expiry();
            if (expiry != null) {
                json.writeStringField("remaining", expiry.left(clusterMillis) + "ms");
            }
            if (record.lease() > 0) {
                json.writeStringField("lease", Lifetimes.text(record.lease()));
            }
        }
        json.writeEndObject();
    }

    /** A record has only the time of its last write. The first write is the grant of a lock, or the request in a queue. */
    private static String timeField(Kind kind, Written record) {
        if (record.version() > 1) {
            return "modified";
        }
        return kind == Kind.LOCK ? "since" : "asked";
    }
}
