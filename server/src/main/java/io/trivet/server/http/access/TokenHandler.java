package io.trivet.server.http.access;

import com.google.common.collect.Iterables;
import io.trivet.server.auth.Authenticator;
import io.trivet.server.auth.Authorization;
import io.trivet.server.auth.Secrets;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Pieces;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.message.TokenJson;
import io.trivet.server.http.message.TokenRetries;
import io.trivet.server.service.ListService;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.outcome.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/auth/tokens}. */
public final class TokenHandler {
    public static final String PATH = "/v1/auth/tokens";

    private final ClientWrites writes;
    private final TokenService tokens;
    private final AccountWrites accounts;
    private final Authenticator authenticator;
    private final ListService lists;

    public TokenHandler(Services services, Authenticator authenticator) {
        this.writes = new ClientWrites(services.reads(), services.writes(), services.leases());
        this.tokens = services.tokens();
        this.accounts = new AccountWrites(services);
        this.authenticator = authenticator;
        this.lists = services.lists();
    }

    /** Refuses the call while tokens are off. Any client could otherwise create a token for later. */
    private void requireOn() {
        if (!authenticator.isOn()) {
            throw ErrorResponses.tokensOff();
        }
    }

    public CompletableFuture<Response> create(Request request) {
        requireOn();
        TokenJson wanted = TokenJson.parse(request);
        request.setSubjects(() -> List.of(AuditSubject.ofGrant(wanted.name(), wanted.allow(), wanted.ttl())));
        String id = Secrets.newId();
        String secret = Secrets.create(id);
        Command.CreateToken create = new Command.CreateToken(
                id, wanted.name(), Secrets.hash(secret), wanted.allow(), wanted.ttlMillis(), wanted.ttl());
        IdempotencyKey key = writes.idempotencyKey(request, TokenRetries.identity(create), null);
        return writes.write(request, create, key, null).thenApply(outcome -> {
            TokenRetries.requireCreated(outcome);
            return Response.json(
                    201,
                    Map.of("Location", PATH + "/" + id),
                    Json.object().put("id", id).put("token", secret));
        });
    }

    public CompletableFuture<Response> change(Request request) {
        requireOn();
        String id = request.keyText();
        if (isUser(id)) {
            throw ErrorResponses.isUser("its roles say what it allows; etcdctl user grant-role gives it others");
        }
        List<Permission> allow = TokenJson.parseAllowed(request);
        // The name is read last, as a follower may know a new token only after the change.
        request.setSubjects(() -> List.of(AuditSubject.ofGrant(name(id), allow, "")));
        return write(request, new Command.ChangeToken(id, allow)).thenCompose(done -> get(request));
    }

    private String name(String id) {
        Token token = tokens.known().tokens().get(id);
        return token == null ? "" : token.name();
    }

    public CompletableFuture<Response> delete(Request request) {
        requireOn();
        String id = request.keyText();
        CompletableFuture<?> deleted = isUser(id)
                ? accounts.change(request, all -> deletion(all, id))
                : write(request, new Command.DeleteToken(id));
        return deleted.thenApply(done -> Response.empty(204, Map.of()));
    }

    private boolean isUser(String id) {
        Token token = tokens.known().tokens().get(id);
        return token != null && token.login() != null;
    }

    /** While users are enabled, there is always an administrator. */
    private static AccountChange deletion(Accounts all, String id) {
        Token user = all.tokens().get(id);
        if (user == null) {
            throw ErrorResponses.tokenNotFound();
        } else if (all.usersEnabled() && user.name().equals(Role.ROOT)) {
            throw ErrorResponses.isUser("the user root can be deleted after etcdctl auth disable");
        }
        return new AccountChange.DeleteUser(id);
    }

    private CompletableFuture<Outcome> write(Request request, Command command) {
        return writes.write(request, command, null, null)
                .thenApply(outcome -> Idempotency.requireDone(outcome, new LinkedHashMap<>()));
    }

    public CompletableFuture<Response> get(Request request) {
        requireOn();
        String id = request.keyText();
        return tokens.latest(request.linearizable(), request.executor()).thenApply(all -> {
            Token token = all.tokens().get(id);
            if (token == null) {
                throw ErrorResponses.tokenNotFound();
            }
            return response(json(all, token));
        });
    }

    public CompletableFuture<Response> list(Request request) {
        requireOn();
        return tokens.latest(request.linearizable(), request.executor())
                .thenApply(all -> response(Pieces.concat(
                        Pieces.of("{\"tokens\":["),
                        Pieces.list(Iterables.transform(all.tokens().values(), token -> json(all, token))),
                        Pieces.of("]}"))));
    }

    private Response response(Pieces json) {
        return json.inJson(Map.of(), lists.parts(), () -> {});
    }

    private Pieces json(Accounts all, Token token) {
        return TokenJson.of(token, all.permissions(token).list(), tokens.remainingMillis(token));
    }

    /** Describes the token that came with the request. */
    public CompletableFuture<Response> self(Request request) {
        requireOn();
        Authorization authorization = request.authorization();
        Accounts all = tokens.known();
        Token token = all.tokens().get(authorization.caller().token());
        return CompletableFuture.completedFuture(
                response(token == null ? TokenJson.of(authorization) : json(all, token)));
    }
}
