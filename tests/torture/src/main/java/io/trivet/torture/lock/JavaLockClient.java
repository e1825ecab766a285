package io.trivet.torture.lock;

import io.trivet.client.Lease;
import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.TrivetException;
import io.trivet.testing.Poll;
import io.trivet.torture.client.JavaClient;
import io.trivet.torture.multikey.Session;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes locks with the Java client, with a TTL or on a lease, and releases or loses them in each way in turn. What
 * {@link Lock#isHeld} claims goes into the {@link Holding}, which {@link LockCheck} compares with the watchers' events.
 */
public final class JavaLockClient extends LockClient {
    private static final Duration TTL = Duration.ofMillis(1_500);
    private static final Duration STEP = Duration.ofMillis(100);

    /** On a busy machine, the Java client's threads may be this late. */
    private static final Duration INTERRUPT_LIMIT = TTL.plusSeconds(8);

    /** A release must succeed within this many successful writes. */
    private static final int MAX_WRITES_AFTER_CLOSE = 100;

    private final JavaClient client;
    private final boolean usesLease;
    private End end = End.CLOSE;

    private enum End {
        CLOSE,
        DELETE,
        CLOSE_OFFLINE,
        CLOSE_LEASE,
        GO_OFFLINE;

        End next() {
            List<End> all = List.of(values());
            return all.get((all.indexOf(this) + 1) % all.size());
        }
    }

    public JavaLockClient(
            Session session, List<URI> nodes, String token, boolean usesLease, Random random, BooleanSupplier stopped) {
        super(session, nodes.size(), random, stopped);
        this.usesLease = usesLease;
        this.client = new JavaClient(nodes, token, TTL);
    }

    @Override
    public void run() {
        try (client) {
            super.run();
        }
    }

    @Override
    void take(String key, String value) {
        try (Lease lease = usesLease ? client.calls().lease(TTL) : null) {
            long start = System.nanoTime();
            client.calls()
                    .tryLock(key, TTL, o -> (lease == null ? o.ttl(TTL) : o.lease(lease)).value(value))
                    .ifPresent(lock -> hold(lock, lease, new Holding(key, lock.token(), value, TTL, start), start));
        } catch (TrivetException e) { // a fault; the client releases what it may have acquired
            Poll.pause(TTL);
        }
    }

    private void hold(Lock lock, @Nullable Lease lease, Holding holding, long start) {
        holding.released(start); // only the client's claims count
        holdings().add(holding);
        while (claims(lock, holding) && random.nextInt(5) > 0) {
            write(holding);
            Poll.pause(STEP);
        }
        switch (end) {
            case CLOSE -> lock.close();
            case CLOSE_OFFLINE -> client.offline(lock::close);
            case CLOSE_LEASE -> {
                if (lease != null) {
                    lease.close();
                    awaitInterrupt(lock, holding, () -> claims(lock, holding));
                }
                lock.close();
            }
            case GO_OFFLINE -> client.offline(() -> awaitInterrupt(lock, holding, () -> claims(lock, holding)));
            case DELETE -> delete(lock, holding);
        }
        // A new leader restarts a TTL, so only the release from a living lease has a bound.
        for (int writes = 0; write(holding) && lease != null && end != End.CLOSE_LEASE && lease.isAlive(); writes++) {
            if (writes == MAX_WRITES_AFTER_CLOSE) {
                session.complain("a closed lock stays taken", holding + " after " + end);
                break;
            }
            Poll.pause(STEP);
        }
        claims(lock, holding);
        end = end.next();
    }

    private static boolean claims(Lock lock, Holding holding) {
        long before = System.nanoTime();
        boolean isHeld = lock.isHeld();
        if (isHeld) {
            holding.claimed(before);
        }
        return isHeld;
    }

    /** Deletes the key without the Java client, which has one TTL to notice that. */
    private void delete(Lock lock, Holding holding) {
        release(holding);
        long deleted = System.nanoTime();
        awaitInterrupt(lock, holding, () -> {
            if (System.nanoTime() - deleted > TTL.toNanos()) {
                claims(lock, holding);
            }
        });
    }

    private void awaitInterrupt(Lock lock, Holding holding, Runnable step) {
        try {
            lock.runWhileHeld(held -> {
                for (long i = INTERRUPT_LIMIT.dividedBy(STEP); i > 0; i--) {
                    step.run();
                    Poll.pause(STEP);
                }
                session.complain("the task of a lost lock was not interrupted", holding + " after " + end);
            });
        } catch (LockLostException expected) {
            // the interrupt has ended the pause
        }
    }
}
