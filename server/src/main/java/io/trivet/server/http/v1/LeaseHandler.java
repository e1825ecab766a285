package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.trivet.server.auth.Authorization;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.Pieces;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.LeaseView;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** {@code /v1/leases}: grants, renews, revokes and lists leases. */
public final class LeaseHandler {
    public static final String PATH = "/v1/leases";
    private static final String KEEPALIVE = "/keepalive";

    private final StoreAccess access;
    private final LeaseService leases;
    private final ListService lists;
    private final ClientWrites writes;

    /** @param lists supplies the threads that produce long responses */
    public LeaseHandler(StoreAccess access, LeaseService leases, ListService lists, ClientWrites writes) {
        this.access = access;
        this.writes = writes;
        this.leases = leases;
        this.lists = lists;
    }

    public CompletableFuture<Response> grant(Request request) {
        String ttl = JsonObject.parseTexts(request.body(), "ttl").requiredText("ttl");
        Command grant = new Command.GrantLease(Lifetimes.ttlMillis("ttl", ttl), ttl);
        return write(request, grant, (outcome, headers) -> {
            Outcome.Leased leased = (Outcome.Leased) outcome;
            String id = Lifetimes.text(leased.lease());
            headers.put("Location", PATH + "/" + id);
            return Response.json(201, headers, Json.object().put("id", id).put("ttl", leased.ttl()));
        });
    }

    /** {@code POST /v1/leases/{id}/keepalive}. */
    public CompletableFuture<Response> keepAlive(Request request) {
        String path = request.keyText();
        if (!path.endsWith(KEEPALIVE)) {
            throw ErrorResponses.noSuchRoute(PATH + "/" + path);
        }
        long id = Lifetimes.leaseId(path.substring(0, path.length() - KEEPALIVE.length()));
        ToLongFunction<ExpiryTime> left = access.countdown();
        return write(request, new Command.RenewLease(id), (outcome, headers) -> {
            Outcome.Leased leased = (Outcome.Leased) outcome;
            return Response.json(200, headers, json(leased.lease(), leased.ttl(), left.applyAsLong(leased.expiry())));
        });
    }

    public CompletableFuture<Response> revoke(Request request) {
        return write(request, new Command.RevokeLease(id(request)), (outcome, headers) -> {
            headers.put("Kv-Deleted", String.valueOf(((Outcome.RecordsDeleted) outcome).records()));
            return Response.empty(204, headers);
        });
    }

    private static long id(Request request) {
        return Lifetimes.leaseId(request.keyText());
    }

    private CompletableFuture<Response> write(
            Request request, Command command, BiFunction<Outcome, Map<String, String>, Response> response) {
        return writes.write(request, command).thenApply(result -> {
            Map<String, String> headers = new LinkedHashMap<>();
            return response.apply(Idempotency.requireDone(result, headers), headers);
        });
    }

    public CompletableFuture<Response> get(Request request) {
        long id = id(request);
        return writes.requireReadOfLease(request, id)
                .thenCompose(allowed -> read(request, view -> withKeys(view, id, request.authorization())));
    }

    /** A lease with its keys: text first, then what has to be in base64. */
    private Pieces withKeys(LeaseView view, long id, Authorization authorization) {
        Lease lease = view.lease(id);
        if (lease == null) {
            throw ErrorResponses.leaseNotFound();
        }
        Iterable<ObjectNode> pages = Iterables.transform(view.keys(id), page -> keys(page, authorization));
        return Pieces.concat(
                Pieces.of("{"),
                Pieces.inside(json(lease)),
                Pieces.of(",\"keys\":["),
                Pieces.list(elements(pages, "keys")),
                Pieces.of("]"),
                Pieces.listIfAny(",\"keys_base64\":[", elements(pages, "keys_base64"), "]"),
                Pieces.of("}"));
    }

    /** Checks the keys again, as the lease may have gained others since the caller was authorized. */
    private static ObjectNode keys(List<byte[]> page, Authorization authorization) {
        if (!authorization.allows(Access.READ, page)) {
            throw authorization.mayNotReadLease();
        }
        ObjectNode json = Json.object();
        page.forEach(key -> RecordJson.add(json, "keys", key));
        return json;
    }

    private static Iterable<Pieces> elements(Iterable<ObjectNode> pages, String list) {
        return Iterables.transform(
                Iterables.filter(pages, page -> page.has(list)), page -> Pieces.inside(page.get(list)));
    }

    /** Lists all leases. */
    public CompletableFuture<Response> list(Request request) {
        return read(
                request,
                view -> Pieces.concat(
                        Pieces.of("{\"leases\":["),
                        Pieces.list(Iterables.transform(view.leases(), this::elements)),
                        Pieces.of("]}")));
    }

    private Pieces elements(List<Lease> page) {
        ArrayNode array = Json.object().arrayNode();
        page.forEach(lease -> array.add(json(lease)));
        return Pieces.inside(array);
    }

    private CompletableFuture<Response> read(Request request, Function<LeaseView, Pieces> content) {
        return leases.read(request.linearizable(), request.executor(), view -> {
            access.requireNoMigration(Consistency.LINEARIZABLE);
            Map<String, String> headers = Map.of("Kv-Revision", String.valueOf(leases.revision()));
            return content.apply(view).inJson(headers, lists.parts(), view::close);
        });
    }

    private ObjectNode json(Lease lease) {
        return json(lease.id(), lease.ttl(), lease.expiry().left(access.clusterMillis()));
    }

    private static ObjectNode json(long id, String ttl, long leftMillis) {
        return Json.object().put("id", Lifetimes.text(id)).put("ttl", ttl).put("remaining", leftMillis + "ms");
    }
}
