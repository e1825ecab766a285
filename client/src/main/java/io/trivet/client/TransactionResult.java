package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Objects;

/**
 * The result of a transaction. Immutable.
 *
 * <pre>{@code
 * Operation<Long> stock = Operation.add("stock", -1);
 * TransactionResult result = client.transact(Transaction.when(Compare.exists("stock")).then(stock));
 * long left = result.succeeded() ? result.get(stock) : 0;
 * }</pre>
 */
public final class TransactionResult {
    private final List<Operation<?>> operations;
    private final JsonNode response;

    TransactionResult(Transaction transaction, JsonNode response) {
        this.response = response;
        this.operations = transaction.operations(succeeded());
    }

    /** Returns true if all conditions held and {@link Transaction#then} ran, and false if {@link Transaction#otherwise} ran. */
    public boolean succeeded() {
        return response.path("succeeded").asBoolean();
    }

    /** Returns the store's revision after the transaction. */
    public long revision() {
        return response.path("revision").asLong();
    }

    /**
     * Returns an operation's result.
     *
     * @throws IllegalArgumentException if the operation is not in the list that ran
     */
    public <T> T get(Operation<T> operation) {
        JsonNode result = resultOf(operation);
        return operation.result(result);
    }

    /**
     * Returns whether a list's range has more records than its {@linkplain ListOptions#limit limit}.
     *
     * @throws IllegalArgumentException if the operation is not in the list that ran
     */
    public boolean hasMore(Operation<List<KeyValue>> list) {
        return resultOf(list).path("more").asBoolean();
    }

    private JsonNode resultOf(Operation<?> operation) {
        Objects.requireNonNull(operation, "operation");
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i) == operation) {
                return response.path("results").path(i);
            }
        }
        throw new IllegalArgumentException(
                "the transaction has " + (succeeded() ? "succeeded" : "not succeeded") + ", so this was not done");
    }
}
