package io.trivet.simulation.scenario;

import io.trivet.server.service.LockService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.WaitingClient;
import io.trivet.simulation.cluster.SimulatedNode;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What the clients of several scenarios send. Their keys and values are text. */
final class Requests {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private Requests() {}

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static Command put(String key, String value) {
        return new Command.Put(bytes(key), bytes(value), "", Condition.ALWAYS);
    }

    /**
     * Asks a node for a lock.
     *
     * @param name the idempotency key; null for a request that is not retried
     * @param departure completes when the client disconnects
     */
    static CompletableFuture<Outcome> lock(
            SimulatedNode node,
            byte[] key,
            LockRequest wanted,
            @Nullable IdempotencyKey name,
            Duration waitTimeout,
            CompletableFuture<Void> departure) {
        LockService.LockProposer asking = waits -> node.writes()
                .write(new Write(new Command.Lock(key, wanted, waits), null, name, null), TIMEOUT, node.client());
        LockService.Request request = new LockService.Request(key, wanted.ticket(), name != null, asking);
        return node.locks()
                .lock(
                        request,
                        waitTimeout,
                        ReadOptions.linearizable(TIMEOUT),
                        new WaitingClient(departure, () -> true, () -> true),
                        node.client());
    }
}
