package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.auth.Authorization;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.LeaseService.LeaseKeys;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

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
                .thenCompose(allowed -> leases.lease(id, request.timeout(), request.executor()))
                .thenApply(found -> {
                    access.requireNoMigration(Consistency.LINEARIZABLE);
                    return got(found, request.authorization());
                });
    }

    /**
     * Builds the response for a lease. Its keys are checked again, as it may have gained others since the caller was
     * authorized.
     */
    private Response got(@Nullable LeaseKeys found, Authorization authorization) {
        if (found == null) {
            throw ErrorResponses.leaseNotFound();
        } else if (!authorization.allows(Access.READ, found.keys())) {
            throw authorization.mayNotReadLease();
        }
        ObjectNode json = json(found.lease());
        if (LeaseService.isLastPage(found.keys())) {
            json.putArray("keys");
            found.keys().forEach(key -> RecordJson.add(json, "keys", key));
            return Response.json(200, headers(), json);
        }
        return inParts(new KeysInParts(json, found, authorization));
    }

    private Response inParts(Body.Parts parts) {
        return new Response(200, headers(), Json.MEDIA_TYPE, new Body.InParts(parts, lists.parts(), Map.of()));
    }

    private static byte[] bytes(StringBuilder text) {
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** A lease with all its keys: text first, then what has to be in base64. */
    private final class KeysInParts implements Body.Parts {
        private final LeaseKeys found;
        private final Authorization authorization;
        private final Deque<String> names = new ArrayDeque<>(List.of("keys", "keys_base64"));
        private List<byte[]> page;

        /** The text to write before the next key. */
        private String separator;

        KeysInParts(ObjectNode lease, LeaseKeys found, Authorization authorization) {
            String start = lease.toString();
            this.found = found;
            this.authorization = authorization;
            this.page = found.keys();
            this.separator = start.substring(0, start.length() - 1) + ",\"keys\":[";
        }

        @Override
        public byte @Nullable [] next() {
            String name = names.peek();
            if (name == null) {
                return null;
            }
            StringBuilder text = new StringBuilder();
            if (page.isEmpty()) {
                endArray(text);
            } else {
                addPage(name, text);
            }
            return bytes(text);
        }

        private void addPage(String name, StringBuilder text) {
            if (!authorization.allows(Access.READ, page)) {
                throw authorization.mayNotReadLease(); // the lease has gained another key
            }
            ObjectNode some = Json.object();
            page.forEach(key -> RecordJson.add(some, "keys", key));
            for (JsonNode key : some.path(name)) {
                text.append(separator).append(key);
                separator = ",";
            }
            page = leases.keysAfter(found.lease().id(), page.get(page.size() - 1));
        }

        private void endArray(StringBuilder text) {
            boolean isEmpty = !separator.equals(",");
            names.remove();
            if (!names.isEmpty()) {
                text.append(isEmpty ? separator : "").append(']');
                separator = ",\"keys_base64\":[";
                page = found.keys();
            } else {
                text.append(isEmpty ? "}\n" : "]}\n");
            }
        }
    }

    /** Lists all leases. They are read and sent page by page, however many there are. */
    public CompletableFuture<Response> list(Request request) {
        return leases.leases(request.timeout(), request.executor()).thenApply(first -> {
            access.requireNoMigration(Consistency.LINEARIZABLE);
            return inParts(new AllInParts(first));
        });
    }

    private final class AllInParts implements Body.Parts {
        private List<Lease> page;
        private String separator = "{\"leases\":[";
        private boolean hasEnded;

        AllInParts(List<Lease> first) {
            this.page = first;
        }

        @Override
        public byte @Nullable [] next() {
            if (hasEnded) {
                return null;
            }
            StringBuilder text = new StringBuilder();
            for (Lease lease : page) {
                text.append(separator).append(json(lease));
                separator = ",";
            }
            hasEnded = page.isEmpty();
            if (hasEnded) {
                text.append(separator.equals(",") ? "" : separator).append("]}\n");
            } else {
                page = leases.next(page.get(page.size() - 1).id());
            }
            return bytes(text);
        }
    }

    private Map<String, String> headers() {
        return Map.of("Kv-Revision", String.valueOf(leases.revision()));
    }

    private ObjectNode json(Lease lease) {
        return json(lease.id(), lease.ttl(), lease.expiry().left(access.clusterMillis()));
    }

    private static ObjectNode json(long id, String ttl, long leftMillis) {
        return Json.object().put("id", Lifetimes.text(id)).put("ttl", ttl).put("remaining", leftMillis + "ms");
    }
}
