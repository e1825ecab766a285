package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.put;

import io.trivet.server.service.LockService;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Lifetime.Ttl;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.lock.Holding;
import io.trivet.torture.lock.LockCheck;
import io.trivet.torture.multikey.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Clients that compete for two locks, write under them, and sometimes abandon them: each lock has one holder. */
public final class Locks implements Scenario {
    /** The prefix of the locks' keys. */
    static final String PREFIX = "lock/";

    private static final int LOCKS = 2;
    private static final int MIN_TTL_MILLIS = 200;
    private static final int MAX_TTL_MILLIS = 1_500;

    private final List<Holding> holdings = new ArrayList<>();

    @Override
    public void step(Run run, Random random) {
        String lock = PREFIX + random.nextInt(LOCKS);
        Duration ttl = Duration.ofMillis(MIN_TTL_MILLIS + random.nextInt(MAX_TTL_MILLIS - MIN_TTL_MILLIS));
        Duration waitTimeout = random.nextInt(3) == 0 ? Duration.ZERO : ttl.multipliedBy(2);
        String client = run.name("client");
        byte[] ticket = bytes(client);
        LockRequest wanted = new LockRequest(ticket, ticket, "", new Ttl(ttl.toMillis()), ttl.toMillis() + "ms");
        IdempotencyKey name = new IdempotencyKey(ticket, ticket);
        long sent = run.now();
        run.callUntilResponse(
                        "lock of " + lock + " for " + client,
                        random.nextInt(run.cluster().size()),
                        node -> Requests.lock(node, bytes(lock), wanted, name, waitTimeout, new CompletableFuture<>()))
                .thenAccept(response -> {
                    Outcome outcome = response instanceof Outcome.Replayed replayed ? replayed.before() : response;
                    if (outcome instanceof Outcome.Locked locked) {
                        Holding holding = new Holding(lock, locked.fencingToken(), client, ttl, sent);
                        holdings.add(holding);
                        hold(run, random, holding, ttl);
                    } else if (!(outcome instanceof Outcome.LockHeld || isLost(outcome))) {
                        run.complain("a lock was refused: " + outcome);
                    }
                });
    }

    /** Whether the lock expired before the client got its response. */
    private static boolean isLost(Outcome outcome) {
        return outcome instanceof Outcome.NotPossible refused && refused.reason() == Outcome.Reason.LOCK_LOST;
    }

    private void hold(Run run, Random random, Holding holding, Duration ttl) {
        run.loop().after(Duration.ofMillis(random.nextInt((int) ttl.toMillis())).toNanos(), () -> {
            int node = random.nextInt(run.cluster().size());
            switch (random.nextInt(7)) {
                case 0 -> release(run, node, holding);
                case 1 -> {} // its client has vanished
                case 2, 3 -> renew(run, random, node, holding, ttl);
                case 4 -> releaseAfter(run, node, holding, ttl);
                default -> write(run, random, node, holding, ttl);
            }
        });
    }

    private static void release(Run run, int node, Holding holding) {
        holding.released(run.now());
        run.once("release of " + holding.lock, node, LockService.unlock(bytes(holding.lock), holding.token), null);
    }

    /** Others have to stay out for as long as after a renewal. */
    private static void releaseAfter(Run run, int node, Holding holding, Duration ttl) {
        Command release = new Command.RenewLock(bytes(holding.lock), holding.token, ttl.toMillis(), "", true);
        long sent = run.now();
        run.once("delayed release of " + holding.lock, node, release, null).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Locked) {
                holding.renewed(sent);
            }
        });
    }

    private void renew(Run run, Random random, int node, Holding holding, Duration ttl) {
        byte[] key = bytes(holding.lock);
        long sent = run.now();
        run.once("renewal of " + holding.lock, node, new Command.RenewLock(key, holding.token, 0, ""), null)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Locked) {
                        holding.renewed(sent);
                        hold(run, random, holding, ttl);
                    } else if (run.now() < holding.entitledUntil()) {
                        run.complain("a lock was not renewed in time: " + holding + ", " + outcome);
                    }
                });
    }

    private void write(Run run, Random random, int node, Holding holding, Duration ttl) {
        String key = "guarded/" + holding.lock;
        String value = run.name("guarded");
        HeldLock lock = new HeldLock(bytes(holding.lock), holding.token);
        long sent = run.now();
        run.once("write under " + holding.lock, node, put(key, value), lock).thenAccept(outcome -> {
            boolean isAccepted = outcome instanceof Outcome.Written;
            holding.writes.add(new Holding.Guarded(outcome.revision(), isAccepted));
            if (isAccepted) {
                run.recordResponse(node, new Call.Put(key, value), outcome.revision(), sent);
                hold(run, random, holding, ttl);
            }
        });
    }

    @Override
    public List<String> check(Run run) {
        return LockCheck.check(holdings, run.events());
    }
}
