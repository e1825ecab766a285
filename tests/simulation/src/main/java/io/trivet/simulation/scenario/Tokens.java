package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.put;

import io.trivet.server.service.ReadOptions;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.multikey.Call;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Writes that a token allows: all succeed until it is revoked, and none from then on, through any node. */
public final class Tokens implements Scenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int HASH_BYTES = 32;

    /** It outlasts a run. Replicas must agree on the deadline, although their wall clocks differ and the level may rise. */
    private static final Duration TTL = Duration.ofDays(365);

    @Override
    public void step(Run run, Random random) {
        int node = random.nextInt(run.cluster().size());
        int next = random.nextInt(run.cluster().size());
        String id = run.name("token");
        Command create = new Command.CreateToken(id, id, new byte[HASH_BYTES], List.of(), TTL.toMillis(), "8760h");
        run.once("token " + id, node, create, null)
                .thenCompose(made -> version(run, node, id))
                .thenCompose(token -> write(run, node, token, true)
                        .thenCompose(
                                written -> run.once("revocation of " + id, node, new Command.DeleteToken(id), null))
                        .thenCompose(revoked -> write(run, next, token, false)));
    }

    private static CompletableFuture<TokenVersion> version(Run run, int node, String id) {
        return run.callUntilResponse(
                "version of " + id,
                node,
                at -> at.access().whenFresh(ReadOptions.linearizable(TIMEOUT), at.client(), at.client(), () -> {
                    Token token = at.store().tokens().get(id);
                    if (token == null) {
                        throw new IllegalStateException("a linearizable read misses a token that was made");
                    }
                    return new TokenVersion(id, token.version());
                }));
    }

    private static CompletableFuture<Void> write(Run run, int node, TokenVersion token, boolean isAllowed) {
        String key = run.name("allowed/");
        Write put = new Write(put(key, key), token, new IdempotencyKey(bytes(key), bytes(key)), null);
        long sent = run.now();
        return run.callUntilResponse(
                        "put with " + token.id(), node, at -> at.writes().write(put, TIMEOUT, at.client()))
                .thenAccept(response -> {
                    Outcome outcome = response instanceof Outcome.Replayed replayed ? replayed.before() : response;
                    boolean isDone = outcome instanceof Outcome.Written;
                    if (isDone) {
                        run.recordResponse(node, new Call.Put(key, key), outcome.revision(), sent);
                    }
                    if (isDone != isAllowed) {
                        run.complain(
                                "a write with a token that is " + (isAllowed ? "valid" : "revoked") + ": " + response);
                    }
                });
    }
}
