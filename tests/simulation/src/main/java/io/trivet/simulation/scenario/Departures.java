package io.trivet.simulation.scenario;

import io.trivet.server.service.LockService;
import io.trivet.server.service.WaitingClient;
import io.trivet.simulation.cluster.SimulatedNode;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.Lifetime.Ttl;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.multikey.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Clients that ask for a lock and leave, at any moment before or after the answer: only those that know of it have the lock. */
public final class Departures implements Scenario {
    private static final String LOCK = Locks.PREFIX + "departure";
    private static final byte[] KEY = LOCK.getBytes(StandardCharsets.UTF_8);
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public void step(Run run, Random random) {
        if (run.isDisturbed()) { // a node that ends releases nothing
            return;
        }
        int node = random.nextInt(run.cluster().size());
        Duration patience = random.nextBoolean() ? Duration.ZERO : Duration.ofSeconds(2);
        boolean readsOn = random.nextBoolean();
        CompletableFuture<Void> departure = new CompletableFuture<>();
        boolean[] hadLeft = {false};
        run.loop().after(Duration.ofMillis(random.nextInt(4)).toNanos(), () -> departure.complete(null));
        run.call(
                        "lock of " + LOCK,
                        node,
                        at -> lock(run, at, patience, departure)
                                .whenComplete((outcome, failure) -> hadLeft[0] = departure.isDone()))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Locked locked && (readsOn || !hadLeft[0])) {
                        use(run, node, new HeldLock(KEY, locked.fencingToken()));
                    }
                });
    }

    /** Writes under the lock, and gives it back. */
    private static void use(Run run, int node, HeldLock lock) {
        String key = run.name("guarded/departure");
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        long sent = run.now();
        run.once("write under " + LOCK, node, new Command.Put(bytes, bytes, "", Condition.ALWAYS), lock)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Written) {
                        run.calls()
                                .add(new Call(
                                        0, "n" + node, new Call.Put(key, key), outcome.revision(), sent, run.now()));
                    } else {
                        run.complain("a client was told of a lock that it does not have: " + outcome);
                    }
                    run.once("release of " + LOCK, node, LockService.unlock(KEY, lock.fencingToken()), null);
                });
    }

    private static CompletableFuture<Outcome> lock(
            Run run, SimulatedNode node, Duration patience, CompletableFuture<Void> departure) {
        byte[] ticket = run.name("departing").getBytes(StandardCharsets.UTF_8);
        LockRequest wanted = new LockRequest(ticket, ticket, "", new Ttl(TTL.toMillis()), "60s");
        LockService.Request request = new LockService.Request(
                KEY,
                ticket,
                false,
                waits -> node.keys().write(new Write(new Command.Lock(KEY, wanted, waits)), TIMEOUT, node.client()));
        return node.locks().lock(request, patience, TIMEOUT, new WaitingClient(departure, () -> true), node.client());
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
