package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A step of a {@link Transaction}, which sees the effects of earlier steps. It is immutable, and also the handle for its result:
 *
 * <pre>{@code
 * Operation<Long> visitors = Operation.add("visitors", 1);
 * long number = client.transact(Transaction.when().then(visitors)).get(visitors);
 * }</pre>
 *
 * @param <T> the type of its result
 */
public final class Operation<T> {
    private final ObjectNode json;
    private final Function<JsonNode, T> result;

    private Operation(String name, Function<JsonNode, T> result) {
        this.json = Json.object().put("op", name);
        this.result = result;
    }

    /** Writes text. The result is the revision. */
    public static Operation<Long> put(String key, String value) {
        return put(key, value, o -> {});
    }

    /** Writes text, with a TTL, a lease or a content type. The result is the revision. */
    public static Operation<Long> put(String key, String value, Consumer<WriteOptions> options) {
        Operation<Long> put = put(key, options);
        Json.put(put.json, "value", Objects.requireNonNull(value, "value"));
        return put;
    }

    /** Writes bytes. The result is the revision. */
    public static Operation<Long> put(String key, byte[] value) {
        return put(key, value, o -> {});
    }

    /** Writes bytes, with a TTL, a lease or a content type. The result is the revision. */
    public static Operation<Long> put(String key, byte[] value, Consumer<WriteOptions> options) {
        Operation<Long> put = put(key, options);
        Json.put(put.json, "value", value);
        return put;
    }

    private static Operation<Long> put(String key, Consumer<WriteOptions> options) {
        return written(
                new Operation<>("put", result -> result.path("mod_revision").asLong()), "key", key, options);
    }

    /** Writes text at a new key, which sorts after earlier ones with this prefix. The result is the key. */
    public static Operation<String> append(String prefix, String value) {
        return append(prefix, value, o -> {});
    }

    /** Appends text, with a TTL, a lease or a content type. The result is the key. */
    public static Operation<String> append(String prefix, String value, Consumer<WriteOptions> options) {
        Operation<String> append = new Operation<>("append", result -> Json.key(result, "key"));
        Json.put(append.json, "value", Objects.requireNonNull(value, "value"));
        return written(append, "prefix", prefix, options);
    }

    /** Appends bytes at a new key. The result is the key. */
    public static Operation<String> append(String prefix, byte[] value) {
        return append(prefix, value, o -> {});
    }

    /** Appends bytes, with a TTL, a lease or a content type. The result is the key. */
    public static Operation<String> append(String prefix, byte[] value, Consumer<WriteOptions> options) {
        Operation<String> append = new Operation<>("append", result -> Json.key(result, "key"));
        Json.put(append.json, "value", value);
        return written(append, "prefix", prefix, options);
    }

    /** Adds to a value that is a decimal number. A missing record counts as 0. The result is the sum. */
    public static Operation<Long> add(String key, long by) {
        return add(key, by, o -> {});
    }

    /** Adds to a number, with a TTL or a lease. The result is the sum. */
    public static Operation<Long> add(String key, long by, Consumer<WriteOptions> options) {
        Operation<Long> add =
                new Operation<>("add", result -> result.path("value").asLong());
        add.json.put("by", by);
        return written(add, "key", key, options);
    }

    private static <T> Operation<T> written(
            Operation<T> operation, String name, String key, Consumer<WriteOptions> options) {
        Json.put(operation.json, name, key);
        WriteOptions chosen = new WriteOptions();
        options.accept(chosen);
        chosen.addTo(operation.json);
        return operation;
    }

    /** Deletes a record. The result is whether it existed. */
    public static Operation<Boolean> delete(String key) {
        Operation<Boolean> delete =
                new Operation<>("delete", result -> result.path("deleted").asLong() > 0);
        Json.put(delete.json, "key", key);
        return delete;
    }

    /** Deletes all records of a range. The result is their number. */
    public static Operation<Long> delete(Range range) {
        Operation<Long> delete =
                new Operation<>("delete", result -> result.path("deleted").asLong());
        range.forEach((name, bound) -> Json.put(delete.json, name, bound));
        return delete;
    }

    /** Reads a record. The result is empty if the key has none. */
    public static Operation<Optional<KeyValue>> get(String key) {
        Operation<Optional<KeyValue>> get = new Operation<>("get", result -> {
            JsonNode found = result.path("record");
            return found.isObject() ? Optional.of(Json.record(found)) : Optional.empty();
        });
        Json.put(get.json, "key", key);
        return get;
    }

    /**
     * Lists all records of a range. If the transaction's response would exceed 8 MiB, it fails with the code {@code answer_too_large}, and
     * changes nothing.
     */
    public static Operation<List<KeyValue>> list(Range range) {
        return list(range, o -> {});
    }

    /**
     * Lists the records of a range, in reverse, without values, or only the first ones. {@link TransactionResult#hasMore} says whether a
     * limit has left some out.
     *
     * @throws IllegalArgumentException for a delimiter or a past revision
     */
    public static Operation<List<KeyValue>> list(Range range, Consumer<ListOptions> options) {
        ListOptions chosen = new ListOptions();
        options.accept(chosen);
        Operation<List<KeyValue>> list = new Operation<>("list", result -> Json.records(result.path("items")));
        range.forEach((name, bound) -> Json.put(list.json, name, bound));
        chosen.addTo(list.json);
        return list;
    }

    ObjectNode json() {
        return json;
    }

    T result(JsonNode response) {
        return result.apply(response);
    }
}
