package io.trivet.torture.lock;

import io.trivet.client.Election;
import io.trivet.client.Lock;
import io.trivet.testing.Poll;
import io.trivet.torture.client.JavaClient;
import io.trivet.torture.multikey.Session;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Competes with the other lock clients through an {@link Election}. It leads, goes offline until its task is interrupted, and leads again.
 * What {@link Election#isLeader} claims goes into a {@link Holding}, which {@link LockCheck} compares with the watchers' events.
 */
public final class ElectionClient extends LockClient {
    private static final Duration TTL = Duration.ofMillis(1_500);
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration CAMPAIGN = Duration.ofSeconds(4);

    /** On a busy machine, the Java client's threads may be this late. */
    private static final Duration INTERRUPT_LIMIT = TTL.plusSeconds(8);

    private static final String OWN_KEY = PREFIX + "election";

    /** Without rivals, the client must lead again within this many completed writes. */
    private static final int MAX_WRITES = 200;

    private final JavaClient client;
    private final AtomicLong comebacks = new AtomicLong();

    /** The lock of the task that is running. */
    private volatile @Nullable Lock term;

    public ElectionClient(Session session, List<URI> nodes, String token, Random random, BooleanSupplier stopped) {
        super(session, nodes.size(), random, stopped);
        this.client = new JavaClient(nodes, token, TTL);
    }

    /** How often it has led again after it was interrupted. */
    public long comebacks() {
        return comebacks.get();
    }

    @Override
    public void run() {
        try (client) {
            super.run();
        }
    }

    @Override
    void take(String contended, String value) {
        String key = random.nextBoolean() ? contended : OWN_KEY;
        try (Election election =
                client.calls().elect(key, value, o -> o.ttl(TTL).onFailure(fault -> {}), this::lead)) {
            Holding first = hold(election, key, value);
            if (first != null) {
                client.offline(() -> awaitInterrupt(election, first));
                write(first);
                if (key.equals(OWN_KEY)) {
                    awaitComeback(election, first);
                }
                comebacks.addAndGet(hold(election, key, value) == null ? 0 : 1);
            }
        }
    }

    private void awaitComeback(Election election, Holding last) {
        for (int writes = 0; !election.isLeader(); writes++) {
            if (writes == MAX_WRITES) {
                session.complain("an election does not stand again", "after " + last);
                return;
            }
            write(last);
            Poll.pause(STEP);
        }
    }

    private void lead(Lock lock) throws InterruptedException {
        term = lock;
        try {
            new CountDownLatch(1).await();
        } finally {
            term = null;
        }
    }

    /** Waits for a term, and writes in it. Returns null if there is none in time. */
    private @Nullable Holding hold(Election election, String key, String value) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < CAMPAIGN.toNanos()) {
            Lock lock = term;
            if (lock != null && election.isLeader() && lock.equals(term)) {
                Holding holding = new Holding(key, lock.token(), value, TTL, start);
                holding.released(start); // only the election's claims count
                holdings().add(holding);
                while (claims(election, holding) && random.nextInt(5) > 0) {
                    write(holding);
                    Poll.pause(STEP);
                }
                return holding;
            }
            Poll.pause(STEP);
        }
        return null;
    }

    private boolean isRunning(Holding holding) {
        Lock lock = term;
        return lock != null && lock.token() == holding.token;
    }

    private boolean claims(Election election, Holding holding) {
        long before = System.nanoTime();
        boolean leads = election.isLeader() && isRunning(holding);
        if (leads) {
            holding.claimed(before);
        }
        return leads;
    }

    private void awaitInterrupt(Election election, Holding holding) {
        for (long left = INTERRUPT_LIMIT.dividedBy(STEP); isRunning(holding); left--) {
            if (left == 0) {
                session.complain("the task of an election was not interrupted", holding.toString());
                return;
            }
            claims(election, holding);
            Poll.pause(STEP);
        }
    }
}
