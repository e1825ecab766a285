package io.trivet.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Operations that are applied atomically, at one revision. Its conditions choose one of two lists:
 *
 * <pre>{@code
 * Operation<Optional<KeyValue>> winner = Operation.get("boss");
 * TransactionResult result = client.transact(Transaction.when(Compare.absent("boss"))
 *         .then(Operation.put("boss", "ann"), Operation.add("terms", 1))
 *         .otherwise(winner));
 * String boss = result.succeeded() ? "ann" : result.get(winner).orElseThrow().text();
 * }</pre>
 *
 * <p>It is immutable, and can be sent more than once. Each list may put a key at most once.
 */
public final class Transaction {
    private final List<Compare> compare;
    private final List<Operation<?>> then;
    private final List<Operation<?>> otherwise;

    private Transaction(List<Compare> compare, List<Operation<?>> then, List<Operation<?>> otherwise) {
        this.compare = compare;
        this.then = then;
        this.otherwise = otherwise;
    }

    /** Begins a transaction with conditions that must all hold. Without any, it always succeeds. */
    public static Transaction when(Compare... compare) {
        return new Transaction(List.of(compare), List.of(), List.of());
    }

    /**
     * Returns a transaction with these operations for when all conditions hold.
     *
     * @throws IllegalStateException if this one has such operations already
     */
    public Transaction then(Operation<?>... operations) {
        return new Transaction(compare, branch("then", then, operations), otherwise);
    }

    /**
     * Returns a transaction with these operations for when a condition does not hold.
     *
     * @throws IllegalStateException if this one has such operations already
     */
    public Transaction otherwise(Operation<?>... operations) {
        return new Transaction(compare, then, branch("otherwise", otherwise, operations));
    }

    private static List<Operation<?>> branch(String name, List<Operation<?>> earlier, Operation<?>[] operations) {
        if (!earlier.isEmpty()) {
            throw new IllegalStateException(
                    name + "() would drop its earlier operations; pass all of them in one call");
        }
        return List.of(operations);
    }

    List<Operation<?>> operations(boolean succeeded) {
        return succeeded ? then : otherwise;
    }

    byte[] json() {
        ObjectNode json = Json.object();
        ArrayNode comparisons = json.putArray("compare");
        compare.forEach(comparison -> comparisons.add(comparison.json()));
        ArrayNode first = json.putArray("then");
        then.forEach(operation -> first.add(operation.json()));
        ArrayNode second = json.putArray("else");
        otherwise.forEach(operation -> second.add(operation.json()));
        return Json.bytes(json);
    }
}
