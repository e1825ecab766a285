package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.put;

import io.trivet.server.service.LockService;
import io.trivet.simulation.cluster.SimulatedNode;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.Lifetime.Ttl;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.multikey.Call;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that request a lock and disconnect, at any moment before or after the response. Only a client that was
 * notified of the lock may hold it.
 */
public final class Departures implements Scenario {
    private static final String LOCK = Locks.PREFIX + "departure";
    private static final byte[] KEY = bytes(LOCK);
    private static final Duration TTL = Duration.ofSeconds(60);

    @Override
    public void step(Run run, Random random) {
        if (run.isDisturbed()) { // a node that crashes releases nothing
            return;
        }
        int node = random.nextInt(run.cluster().size());
        Duration waitTimeout = random.nextBoolean() ? Duration.ZERO : Duration.ofSeconds(2);
        boolean readsOn = random.nextBoolean();
        CompletableFuture<Void> departure = new CompletableFuture<>();
        boolean[] hadLeft = {false};
        int latestMillis = 4 + (int) run.cluster().distance().ofForwardedWrite().toMillis();
        run.loop().after(Duration.ofMillis(random.nextInt(latestMillis)).toNanos(), () -> departure.complete(null));
        run.call(
                        "lock of " + LOCK,
                        node,
                        at -> lock(run, at, waitTimeout, departure)
                                .whenComplete((outcome, failure) -> hadLeft[0] = departure.isDone()))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Locked locked && (readsOn || !hadLeft[0])) {
                        use(run, node, new HeldLock(KEY, locked.fencingToken()));
                    }
                });
    }

    /** Writes under the lock, and releases it. */
    private static void use(Run run, int node, HeldLock lock) {
        String key = run.name("guarded/departure");
        long sent = run.now();
        run.once("write under " + LOCK, node, put(key, key), lock).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Written) {
                run.recordResponse(node, new Call.Put(key, key), outcome.revision(), sent);
            } else {
                run.complain("a client was told of a lock that it does not have: " + outcome);
            }
            run.once("release of " + LOCK, node, LockService.unlock(KEY, lock.fencingToken()), null);
        });
    }

    private static CompletableFuture<Outcome> lock(
            Run run, SimulatedNode node, Duration waitTimeout, CompletableFuture<Void> departure) {
        byte[] ticket = bytes(run.name("departing"));
        LockRequest wanted = new LockRequest(ticket, ticket, "", new Ttl(TTL.toMillis()), "60s");
        return Requests.lock(node, KEY, wanted, null, waitTimeout, departure);
    }

    @Override
    public void recovered(Run run) {
        if (!run.isDisturbed()) {
            run.call("last lock of " + LOCK, 0, at -> lock(run, at, Duration.ofSeconds(2), new CompletableFuture<>()))
                    .thenAccept(outcome -> {
                        if (!(outcome instanceof Outcome.Locked)) {
                            run.complain("a lock stays held whose client has left: " + outcome);
                        }
                    });
        }
    }
}
