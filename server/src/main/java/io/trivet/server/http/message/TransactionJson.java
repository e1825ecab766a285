package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonGenerator;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Comparison.Field;
import io.trivet.statemachine.command.Comparison.Relation;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.OperationResult.Item;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Transactions in JSON, and their results. */
public final class TransactionJson {
    static final long MAX_NUMBER = (1L << 53) - 1;
    static final String TEXT = "text/plain; charset=utf-8";
    static final String BYTES = "application/octet-stream";

    /** Field content of one byte a character (RFC 9110, section 5.5). */
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7E\\x80-\\xFF]*");

    private static final Map<String, Field> FIELDS = new TreeMap<>(Map.of(
            "mod_revision", Field.MOD_REVISION, "create_revision", Field.CREATE_REVISION, "version", Field.VERSION));
    private static final Map<String, Relation> RELATIONS = new TreeMap<>(Map.of(
            "lt", Relation.LESS,
            "le", Relation.LESS_OR_EQUAL,
            "gt", Relation.GREATER,
            "ge", Relation.GREATER_OR_EQUAL,
            "ne", Relation.NOT_EQUAL));
    private static final Set<String> COMPARISON =
            Set.of("key", "exists", "value", "mod_revision", "create_revision", "version");
    private static final Set<String> RANGE_COMPARISON =
            Set.of("prefix", "start", "end", "count", "mod_revision", "create_revision", "version");

    private static final Map<Class<? extends Operation>, String> NAMES = Map.of(
            Operation.Put.class, "put",
            Operation.Append.class, "append",
            Operation.Add.class, "add",
            Operation.Delete.class, "delete",
            Operation.DeleteRange.class, "delete",
            Operation.Get.class, "get",
            Operation.ListRange.class, "list",
            Operation.Select.class, "list");

    private final Request request;

    private TransactionJson(Request request) {
        this.request = request;
    }

    /** @throws ProblemException 400 with the place of the first mistake, or 413 for a value that is too long */
    public static Command.Transaction parse(Request request, TransactionLists lists) {
        TransactionJson parser = new TransactionJson(request);
        List<Comparison> compare = new ArrayList<>();
        List<Operation> then = new ArrayList<>();
        List<Operation> otherwise = new ArrayList<>();
        lists.forEach((list, json) -> {
            switch (list) {
                case TransactionLists.COMPARE -> parser.addComparisons(json, compare);
                case TransactionLists.THEN -> then.add(parser.operation(json));
                default -> otherwise.add(parser.operation(json));
            }
        });
        requireDistinct(then);
        requireDistinct(otherwise);
        return new Command.Transaction(compare, then, otherwise);
    }

    private void addComparisons(JsonObject json, List<Comparison> all) {
        KeyRange range = range(json);
        int before = all.size();
        if (range == null) {
            addOfKey(json, all);
        } else {
            addOfRange(json, range, all);
        }
        if (all.size() == before) {
            String first = range == null ? "exists, value" : "count";
            throw json.wrong("", "compares nothing; give " + first + ", mod_revision, create_revision or version");
        }
    }

    private void addOfKey(JsonObject json, List<Comparison> all) {
        json.requireOnly(COMPARISON);
        byte[] key = key(json);
        if (json.has("exists")) {
            all.add(new Comparison.Exists(key, json.flag("exists")));
        }
        byte[] value = json.bytes("value");
        if (value != null) {
            all.add(new Comparison.ValueIs(key, value));
        }
        addFields(json, KeyRange.ofKey(key), all);
    }

    private static void addOfRange(JsonObject json, KeyRange asked, List<Comparison> all) {
        json.requireOnly(RANGE_COMPARISON);
        KeyRange range = asked.start().length == 0 ? asked.from(new byte[1]) : asked; // no key is empty
        forEachBound(json, "count", (relation, number) -> all.add(new Comparison.CountIs(range, relation, number)));
        addFields(json, range, all);
    }

    private static void addFields(JsonObject json, KeyRange range, List<Comparison> all) {
        FIELDS.forEach((name, field) -> forEachBound(
                json, name, (relation, number) -> all.add(new Comparison.NumberIs(range, field, relation, number))));
    }

    /** Reads a field that is a number, or an object of bounds. */
    private static void forEachBound(JsonObject json, String name, ObjLongConsumer<Relation> bound) {
        if (!json.has(name)) {
            return;
        }
        JsonObject relations = json.object(name);
        if (relations == null) {
            bound.accept(Relation.EQUAL, json.number(name, 0, MAX_NUMBER, 0));
            return;
        }
        relations.requireOnly(RELATIONS.keySet());
        if (RELATIONS.keySet().stream().noneMatch(relations::has)) {
            throw relations.wrong("", "compares nothing; give lt, le, gt, ge or ne");
        }
        RELATIONS.forEach((word, relation) -> {
            if (relations.has(word)) {
                bound.accept(relation, relations.number(word, 0, MAX_NUMBER, 0));
            }
        });
    }

    private static void requireDistinct(List<Operation> operations) {
        Set<KeyBytes> keys = new HashSet<>();
        Set<KeyBytes> prefixes = new HashSet<>();
        for (Operation operation : operations) {
            // Two appends to the same prefix would create the same key.
            boolean isNew = operation instanceof Operation.Put put
                    ? keys.add(new KeyBytes(put.key()))
                    : !(operation instanceof Operation.Append append) || prefixes.add(new KeyBytes(append.prefix()));
            if (!isNew) {
                throw ErrorResponses.badRequest("duplicate_key", "a key is put twice in the same list of operations");
            }
        }
    }

    private Operation operation(JsonObject json) {
        String name = json.text("op");
        switch (name == null ? "" : name) {
            case "put":
                json.requireOnly(Set.of("op", "key", "value", "content_type", "ttl", "lease", "previous"));
                Set<Option> options = json.flag("previous") ? Set.of(Option.RETURN_PREVIOUS) : Set.of();
                return new Operation.Put(key(json), value(json), contentType(json), Lifetimes.of(json), options);
            case "append":
                json.requireOnly(Set.of("op", "prefix", "value", "content_type", "ttl", "lease"));
                return new Operation.Append(
                        request.checkedPrefix(json.requiredBytes("prefix")),
                        value(json),
                        contentType(json),
                        Lifetimes.of(json));
            case "add":
                json.requireOnly(Set.of("op", "key", "by", "ttl", "lease"));
                return new Operation.Add(key(json), json.number("by", -MAX_NUMBER, MAX_NUMBER, 1), Lifetimes.of(json));
            case "get":
                json.requireOnly(Set.of("op", "key"));
                return new Operation.Get(key(json));
            case "delete":
                return delete(json);
            case "list":
                json.requireOnly(Set.of("op", "prefix", "start", "end", "limit", "keys_only", "reverse"));
                // A list has no next page. Without a limit it is complete, or the response's size fails the
                // transaction.
                int limit = (int) json.number("limit", 1, request.limits().maxPageEntries(), Integer.MAX_VALUE);
                KeyRange range = range(json);
                return new Operation.ListRange(
                        range == null ? KeyRange.ALL : range, limit, json.flag("reverse"), !json.flag("keys_only"));
            default:
                throw json.wrong("op", "must be put, append, add, delete, get or list");
        }
    }

    private Operation delete(JsonObject json) {
        json.requireOnly(Set.of("op", "key", "prefix", "start", "end", "previous"));
        boolean previous = json.flag("previous");
        KeyRange range = range(json);
        if (range == null) {
            return new Operation.Delete(key(json), previous);
        } else if (json.bytes("key") != null) {
            throw json.wrong("key", "does not go with a range");
        } else if (range.start().length == 0 && json.bytes("start") != null) {
            throw json.wrong("start", "is empty; to delete from the first key on, say \"start\":\"\\u0000\"");
        } else if (range.start().length == 0 && range.end() == null) {
            throw json.wrong("prefix", "is empty, which would delete everything; for that say \"start\":\"\\u0000\"");
        }
        return new Operation.DeleteRange(range, 0, previous);
    }

    private static @Nullable KeyRange range(JsonObject json) {
        byte[] prefix = json.bytes("prefix");
        byte[] start = json.bytes("start");
        byte[] end = json.bytes("end");
        if (prefix != null && (start != null || end != null)) {
            throw json.wrong("prefix", "does not go with start and end");
        } else if (prefix != null) {
            return KeyRange.ofPrefix(prefix);
        } else if (end != null && end.length == 0) {
            throw json.wrong("end", "is empty, and no key is before that; leave it out to go on to the last key");
        }
        return start == null && end == null ? null : new KeyRange(start == null ? new byte[0] : start, end);
    }

    private byte[] key(JsonObject json) {
        return request.checkedKey(json.requiredBytes("key"));
    }

    private byte[] value(JsonObject json) {
        return request.checkedValue(json.requiredBytes("value"));
    }

    private String contentType(JsonObject json) {
        String type = json.text("content_type");
        if (type == null) {
            return json.has("value") ? TEXT : BYTES;
        }
        if (!HEADER_VALUE.matcher(type).matches()) {
            throw json.wrong("content_type", "has characters that a header cannot have");
        }
        return request.checkedContentType(type);
    }

    /** The value of {@code op} for an operation. */
    static String name(Operation operation) {
        return Objects.requireNonNull(NAMES.get(operation.getClass()));
    }

    /** @param clusterMillis the cluster's time, from which remaining TTLs are computed */
    public static void write(JsonGenerator json, Outcome.Transacted done, long clusterMillis) throws IOException {
        json.writeStartObject();
        json.writeBooleanField("succeeded", done.succeeded());
        json.writeNumberField("revision", done.revision());
        json.writeArrayFieldStart("results");
        for (OperationResult result : done.results()) {
            json.writeStartObject();
            write(json, result, done.revision(), clusterMillis);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, OperationResult result, long revision, long clusterMillis)
            throws IOException {
        switch (result) {
            case OperationResult.Put put -> {
                json.writeStringField("op", "put");
                json.writeBooleanField("created", put.created());
                json.writeNumberField("mod_revision", revision);
                Item previous = put.previous();
                if (previous != null) {
                    json.writeFieldName("previous");
                    write(json, previous, true, clusterMillis);
                }
            }
            case OperationResult.Appended appended -> {
                json.writeStringField("op", "append");
                RecordJson.write(json, "key", appended.key());
            }
            case OperationResult.Added added -> {
                json.writeStringField("op", "add");
                json.writeNumberField("value", added.value());
            }
            case OperationResult.Deleted deleted -> {
                json.writeStringField("op", "delete");
                json.writeNumberField("deleted", deleted.count());
                if (!deleted.records().isEmpty()) {
                    write(json, "previous", deleted.records(), true, clusterMillis);
                }
            }
            case OperationResult.Got got -> {
                KeyRecord record = got.record();
                json.writeStringField("op", "get");
                json.writeFieldName("record");
                if (record == null) {
                    json.writeNull();
                } else {
                    write(json, new Item(got.key(), record), true, clusterMillis);
                }
            }
            case OperationResult.Listed listed -> {
                json.writeStringField("op", "list");
                write(json, "items", listed.items(), listed.values(), clusterMillis);
                json.writeBooleanField("more", listed.more());
            }
            default -> throw new AssertionError(result);
        }
    }

    private static void write(JsonGenerator json, String name, List<Item> items, boolean values, long clusterMillis)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (Item item : items) {
            write(json, item, values, clusterMillis);
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, Item item, boolean withValue, long clusterMillis) throws IOException {
        RecordJson.write(json, item.key(), item.record(), withValue, clusterMillis);
    }
}
