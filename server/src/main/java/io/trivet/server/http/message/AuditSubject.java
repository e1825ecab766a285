package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.Methods;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a request is about: a key, a range, a member or a grant, never a value. The audit log has one line for each subject.
 *
 * @param fields the fields of that line, named as everywhere in the API
 * @param isRead whether this part of the request changes nothing
 */
public record AuditSubject(ObjectNode fields, boolean isRead) {
    private static final String GRANT = "grant";
    private static final String RECORDS = "/v1/kv/";
    private static final List<String> PATHS_OF_KEYS = List.of(RECORDS, "/v1/locks/");

    /** The subjects of a request whose path and query do not name them. Called only when the request is recorded. */
    public static final AttachmentKey<Supplier<List<AuditSubject>>> OF_BODY = AttachmentKey.create(Supplier.class);

    /** The subject of a request that is about no key, or every key. */
    public static AuditSubject none() {
        return new AuditSubject(Json.object(), false);
    }

    public static AuditSubject ofMember(String id) {
        return new AuditSubject(Json.object().put("member", id), false);
    }

    /** @param kind {@code user} or {@code role} */
    public static AuditSubject ofAccount(String kind, String name) {
        return new AuditSubject(Json.object().put(kind, name), false);
    }

    /**
     * What a token is granted. The limit of the request's body bounds it.
     *
     * @param name empty if the token has none
     * @param ttl empty if the request sets none
     */
    public static AuditSubject ofGrant(String name, List<Permission> allow, String ttl) {
        ObjectNode fields = Json.object();
        ObjectNode grant = fields.putObject(GRANT).put("name", name);
        if (!ttl.isEmpty()) {
            grant.put("ttl", ttl);
        }
        ArrayNode entries = grant.putArray("allow");
        allow.forEach(permission -> entries.add(fields(permission)));
        return new AuditSubject(fields, false);
    }

    /** Returns the subject for the log of slow requests. A grant is as long as a body, and only for the audit log. */
    public AuditSubject withoutGrant() {
        return fields.has(GRANT) ? none() : this;
    }

    /** A permission as an entry of {@code allow}. */
    static ObjectNode fields(Permission permission) {
        ObjectNode fields = Json.object().put("access", permission.access().word());
        KeyRange keys = permission.keys();
        return keys == null ? fields : with(fields, keys);
    }

    public static AuditSubject ofKey(byte[] key) {
        return ofRange(KeyRange.ofKey(key));
    }

    public static AuditSubject ofRange(KeyRange range) {
        return new AuditSubject(with(Json.object(), range), false);
    }

    private static ObjectNode with(ObjectNode fields, KeyRange range) {
        byte[] end = range.end();
        if (range.isKey()) {
            RecordJson.put(fields, "key", range.start());
        } else if (range.isPrefix()) {
            RecordJson.put(fields, "prefix", range.start());
        } else {
            RecordJson.put(fields, "start", range.start());
            if (end != null) {
                RecordJson.put(fields, "end", end);
            }
        }
        return fields;
    }

    /**
     * The subjects of a transaction's comparisons and operations.
     *
     * @param operations the operations that were executed, or all if that is unknown
     */
    public static List<AuditSubject> of(Command.Transaction transaction, List<Operation> operations) {
        List<AuditSubject> subjects = new ArrayList<>();
        transaction.comparisons().forEach(part -> subjects.add(of("compare", part.range(), true)));
        operations.stream()
                .flatMap(Operation::steps)
                .forEach(part -> subjects.add(of(TransactionJson.name(part), part.range(), !part.isWrite())));
        return subjects;
    }

    private static AuditSubject of(String operation, KeyRange range, boolean isRead) {
        return new AuditSubject(with(Json.object().put("op", operation), range), isRead);
    }

    /** The subjects of a request: those that its handler has set, or else what its path or query names. */
    public static List<AuditSubject> of(HttpServerExchange exchange, String path) {
        Supplier<List<AuditSubject>> named = exchange.getAttachment(OF_BODY);
        if (named != null) {
            return named.get();
        }
        String place = place(path);
        String key = path.substring(place.length());
        boolean isPrefix = place.equals(RECORDS) && exchange.getRequestMethod().equals(Methods.POST);
        return List.of(key.isEmpty() ? ofQuery(exchange.getQueryString()) : ofPath(key, isPrefix));
    }

    /** Drops what the subjects were taken from. Once a request is audited, only its first subject is needed. */
    public static void keepOnlyFirst(HttpServerExchange exchange) {
        Supplier<List<AuditSubject>> named = exchange.getAttachment(OF_BODY);
        if (named != null) {
            List<AuditSubject> first = named.get().stream().limit(1).toList();
            exchange.putAttachment(OF_BODY, () -> first);
        }
    }

    /** Returns a path without the key at its end. */
    public static String place(String path) {
        return PATHS_OF_KEYS.stream().filter(path::startsWith).findFirst().orElse(path);
    }

    /** The key, the prefix, or the key at which the range begins; null if the request names none, or several. */
    public byte @Nullable [] key() {
        for (String name : List.of("key", "prefix", "start")) {
            byte[] key = RecordJson.bytes(fields, name);
            if (key != null) {
                return key;
            }
        }
        return null;
    }

    /** The key in a path, or the prefix of a new one; none when it is malformed, as the request is then refused. */
    public static AuditSubject ofPath(String encoded, boolean isPrefix) {
        try {
            byte[] text = PercentEncoding.decodePath(encoded);
            return ofRange(isPrefix ? KeyRange.ofPrefix(text) : KeyRange.ofKey(text));
        } catch (ProblemException e) {
            return none();
        }
    }

    /** The keys and ranges in a query; none when it is malformed. */
    public static AuditSubject ofQuery(String query) {
        ObjectNode fields = Json.object();
        try {
            Parameters parameters = Parameters.parse(query);
            for (String name : List.of("key", "prefix", "start", "end")) {
                List<byte[]> all = parameters.all(name);
                if (all.size() == 1) {
                    RecordJson.put(fields, name, all.get(0));
                } else {
                    all.forEach(text -> RecordJson.add(fields, name, text));
                }
            }
            return new AuditSubject(fields, false);
        } catch (ProblemException e) {
            return none();
        }
    }
}
