package io.trivet.server.cli.changes;

import io.trivet.client.Keys;
import io.trivet.client.Operation;
import io.trivet.client.TrivetException;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Sizes;
import io.trivet.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one transaction. Only a node knows its limits. A plan refuses what no setting could allow, which bounds its memory.
 */
final class Plan {
    static final int MAX_VALUE_BYTES = 16 << 20;

    private static final int MAX_OPERATIONS = 100_000;
    private static final int MAX_WRITTEN_BYTES = 8 << 20;
    private static final int MAX_REPLACED_BYTES = 64 << 20;
    private static final String IN_PARTS = "change a part of the prefix at a time";

    private final List<Change> changes = new ArrayList<>();
    private long writtenBytes;
    private long replacedBytes;

    static void checkValue(String key, long bytes) {
        if (bytes > MAX_VALUE_BYTES) {
            throw refusal(Text.line(key) + " has " + Sizes.format(bytes) + ", more than limits.max_value can allow");
        }
    }

    void add(Change change) {
        changes.add(change);
        writtenBytes += keyBytes(change) + valueBytes(change.after());
        replacedBytes += valueBytes(change.before());
        if (changes.size() > MAX_OPERATIONS) {
            throw refusal("more keys change than limits.max_operations can allow; " + IN_PARTS);
        } else if (writtenBytes > MAX_WRITTEN_BYTES) {
            throw refusal("the changes are larger than limits.max_transaction can allow; " + IN_PARTS);
        } else if (replacedBytes > MAX_REPLACED_BYTES) {
            throw refusal(
                    "a transaction replaces or deletes at most " + Sizes.format(MAX_REPLACED_BYTES) + "; " + IN_PARTS);
        }
    }

    List<Change> changes() {
        return changes;
    }

    Operation<?>[] operations() {
        return changes.stream().map(Plan::operation).toArray(Operation<?>[]::new);
    }

    private static Operation<?> operation(Change change) {
        Entry after = change.after();
        return after == null
                ? Operation.delete(change.key())
                : Operation.put(change.key(), after.value(), options -> options.contentType(after.contentType()));
    }

    /** Returns a text such as {@code 1 added, 2 changed, 0 deleted}. */
    String summary() {
        long added = changes.stream().filter(change -> change.before() == null).count();
        long deleted = changes.stream().filter(change -> change.after() == null).count();
        return added + " added, " + (changes.size() - added - deleted) + " changed, " + deleted + " deleted";
    }

    /** If a node has refused the transaction for its size, names the setting and the cause. Returns other failures as they are. */
    RuntimeException explain(TrivetException failure) {
        String limit = ", but " + failure.detail();
        return switch (failure.code()) {
            case "too_many_operations" ->
                refusal(changes.size() + " keys change" + limit + "; raise limits.max_operations, or " + IN_PARTS);
            case "key_too_long" -> refusal(largest(Plan::keyBytes) + limit + "; see limits.max_key");
            case "value_too_large" ->
                refusal(
                        failure.detail().startsWith("a value") // a whole request that is too large has the same code
                                ? largest(change -> valueBytes(change.after())) + limit + "; see limits.max_value"
                                : "the changes are too large in JSON: " + failure.detail()
                                        + "; see limits.max_transaction, or " + IN_PARTS);
            default -> failure;
        };
    }

    private String largest(ToIntFunction<Change> bytes) {
        Change largest = changes.stream().max(Comparator.comparingInt(bytes)).orElseThrow();
        return Text.line(largest.key()) + " has " + bytes.applyAsInt(largest) + " bytes";
    }

    private static int keyBytes(Change change) {
        return Keys.bytes(change.key()).length;
    }

    private static int valueBytes(@Nullable Entry entry) {
        return entry == null ? 0 : entry.value().length;
    }

    private static RefusedException refusal(String why) {
        return new RefusedException(ExitCode.CLUSTER, "nothing is written: " + why);
    }
}
