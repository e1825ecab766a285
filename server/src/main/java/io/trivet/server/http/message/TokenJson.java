package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Lists;
import io.trivet.server.auth.Authorization;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.List;
import java.util.Set;

/**
 * Tokens in JSON.
 *
 * @param ttl the TTL as the client wrote it; empty for a token that does not expire
 */
public record TokenJson(String name, List<Permission> allow, long ttlMillis, String ttl) {
    private static final int MAX_NAME = 200;
    private static final int MAX_PERMISSIONS = 100;

    /** @throws ProblemException 400 when the body is anything else */
    public static TokenJson parse(Request request) {
        JsonObject json = JsonObject.parse(request.body());
        json.requireOnly(Set.of("name", "allow", "ttl"));
        String name = json.text("name");
        if (name != null && (name.length() > MAX_NAME || name.chars().anyMatch(Character::isISOControl))) {
            throw json.wrong("name", "must be one line of at most " + MAX_NAME + " characters");
        }
        String ttl = json.text("ttl");
        return new TokenJson(
                name == null ? "" : name,
                allowed(request, json),
                ttl == null ? 0 : Lifetimes.ttlMillis("ttl", ttl),
                ttl == null ? "" : ttl);
    }

    /** Parses the permissions that are to replace those of a token. */
    public static List<Permission> parseAllowed(Request request) {
        JsonObject json = JsonObject.parse(request.body());
        json.requireOnly(Set.of("allow"));
        return allowed(request, json);
    }

    private static List<Permission> allowed(Request request, JsonObject json) {
        List<JsonObject> entries = json.objects("allow");
        if (entries.isEmpty() || entries.size() > MAX_PERMISSIONS) {
            throw json.wrong("allow", "must have 1 to " + MAX_PERMISSIONS + " entries");
        }
        request.countRanges(request.body().length);
        return entries.stream().map(entry -> permission(request, entry)).toList();
    }

    private static Permission permission(Request request, JsonObject json) {
        json.requireOnly(Set.of("access", "prefix", "key"));
        Access access = access(json);
        byte[] prefix = json.bytes("prefix");
        byte[] key = json.bytes("key");
        if (!access.isOfKeys()) {
            if (prefix != null || key != null) {
                throw json.wrong("", "is not about keys: leave out prefix and key");
            }
            return new Permission(access, null);
        } else if ((prefix == null) == (key == null)) {
            throw json.wrong("", "must have either prefix or key; the prefix \"\" means all keys");
        } else if (prefix != null) {
            return new Permission(access, true, prefix.length == 0 ? prefix : request.checkedKey(prefix));
        }
        return new Permission(access, false, request.checkedKey(json.requiredBytes("key")));
    }

    private static Access access(JsonObject json) {
        String word = json.text("access");
        for (Access access : Access.values()) {
            if (access.word().equals(word) && access != Access.WRITE_ONLY) {
                return access;
            }
        }
        throw json.wrong("access", "must be read, write, backup, operate or admin");
    }

    /**
     * Describes a token without its secret.
     *
     * @param allow see {@link Accounts#permissions}
     * @param leftMillis the time until it expires
     */
    public static Pieces of(Token token, List<Permission> allow, long leftMillis) {
        Pieces roles = token.login() == null
                ? Pieces.of("")
                : Pieces.concat(
                        Pieces.of(",\"roles\":["),
                        Pieces.list(Lists.transform(token.login().roles(), role -> Pieces.of(new TextNode(role)))),
                        Pieces.of("]"));
        ObjectNode lifetime = Json.object().put("ttl", token.ttl()).put("remaining", leftMillis + "ms");
        return of(
                token.id(),
                token.name(),
                allow,
                token.expiry() == null ? roles : Pieces.concat(roles, Pieces.of(","), Pieces.inside(lifetime)));
    }

    /** Describes a token that is not in the store: the root token from the configuration. */
    public static Pieces of(Authorization authorization) {
        return of(authorization.caller().token(), authorization.caller().name(), authorization.allow(), Pieces.of(""));
    }

    /** @param rest further fields, each after a comma */
    private static Pieces of(String id, String name, List<Permission> allow, Pieces rest) {
        return Pieces.concat(
                Pieces.of("{"),
                Pieces.inside(Json.object().put("id", id).put("name", name)),
                Pieces.of(",\"allow\":["),
                Pieces.list(Lists.transform(allow, TokenJson::of)),
                Pieces.of("]"),
                rest,
                Pieces.of("}"));
    }

    private static Pieces of(Permission permission) {
        return Pieces.of(AuditSubject.fields(permission));
    }
}
