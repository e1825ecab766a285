package io.trivet.torture.lock;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.lock.Holding.Guarded;
import io.trivet.torture.multikey.Call.Put;
import io.trivet.torture.multikey.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * One client: takes a lock, writes under it, renews it, and releases it. Sometimes it ignores the TTL, and keeps
 * writing when another client may hold the lock.
 */
public sealed class LockClient implements Runnable permits JavaLockClient, ElectionClient {

    /** The prefix of the locks' keys. */
    public static final String PREFIX = "lock/";

    private static final int LOCKS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int SHORTEST_MILLIS = 200;
    private static final int LONGEST_MILLIS = 1_000;

    final Session session;
    private final int nodes;
    final Random random;
    private final BooleanSupplier stopped;
    private final List<Holding> holdings = new ArrayList<>();
    private int calls;

    public LockClient(Session session, int nodes, Random random, BooleanSupplier stopped) {
        this.session = session;
        this.nodes = nodes;
        this.random = random;
        this.stopped = stopped;
    }

    /** The locks that this client was granted. Read them only after it has stopped. */
    public List<Holding> holdings() {
        return holdings;
    }

    @Override
    public void run() {
        while (!stopped.getAsBoolean()) {
            session.use(random.nextInt(nodes), TIMEOUT);
            take(PREFIX + random.nextInt(LOCKS), session.process() + "-" + calls++);
        }
    }

    void take(String lock, String value) {
        Duration ttl = Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1));
        Duration wait = random.nextBoolean() ? Duration.ZERO : ttl;
        Map<String, String> body = Map.of("ttl", ttl.toMillis() + "ms", "wait", wait.toMillis() + "ms", "value", value);
        long start = System.nanoTime();
        Reply reply = send((node, id) -> node.lockAsync(lock, body, id, TIMEOUT));
        if (reply.ok()) {
            long token = ((Reply.Response) reply).json().path("token").asLong();
            Holding holding = new Holding(lock, token, value, ttl, start);
            holdings.add(holding);
            hold(holding, ttl);
        } else if (reply.status() != 409) {
            session.complain("a lock was refused", lock + ": " + reply);
        }
    }

    private void hold(Holding holding, Duration ttl) {
        while (random.nextInt(5) > 0) {
            Poll.pause(Duration.ofMillis(random.nextInt((int) ttl.toMillis())));
            boolean isMine = random.nextInt(3) == 0 ? renew(holding) : write(holding);
            if (!isMine) {
                return;
            }
        }
        switch (random.nextInt(4)) {
            case 0 -> {} // it expires
            case 1 -> releaseAfter(holding, ttl);
            default -> release(holding);
        }
    }

    /** Others have to stay out for as long as after a renewal. A node of 0.10.0 refuses the request, and the lock expires. */
    private void releaseAfter(Holding holding, Duration ttl) {
        long start = System.nanoTime();
        if (send((node, id) -> node.releaseAsync(holding.lock, holding.token, ttl, id, TIMEOUT))
                .ok()) {
            holding.renewed(start);
        }
    }

    void release(Holding holding) {
        holding.released(System.nanoTime());
        send((node, id) -> node.releaseAsync(holding.lock, holding.token, id, TIMEOUT));
    }

    /** Returns whether the lock is still held. */
    private boolean renew(Holding holding) {
        long start = System.nanoTime();
        Reply reply = send((node, id) -> node.renewLockAsync(holding.lock, holding.token, id, TIMEOUT));
        if (reply.ok()) {
            holding.renewed(start);
        } else if (reply.status() != 409 || System.nanoTime() < holding.entitledUntil()) {
            session.complain("a lock was not renewed in time", holding + ": " + reply);
        }
        return reply.ok();
    }

    /** Returns whether the lock was still held. */
    boolean write(Holding holding) {
        String key = "guarded/" + holding.lock;
        String value = session.process() + "-" + calls;
        WriteOptions options =
                WriteOptions.PLAIN.within(TIMEOUT).with("Kv-Lock", holding.lock + ";token=" + holding.token);
        long start = System.nanoTime();
        Reply reply = send((node, id) -> node.putAsync(key, value, options.with("Idempotency-Key", id)));
        long revision = ((Reply.Response) reply).storeRevision();
        holding.writes.add(new Guarded(revision, reply.ok()));
        if (reply.ok()) {
            session.recordResponse(session.node(), new Put(key, value), revision, start);
        } else if (reply.status() != 412) {
            session.complain("a write under a lock was refused", holding + ": " + reply);
        }
        return reply.ok();
    }

    private Reply send(BiFunction<KvClient, String, CompletableFuture<Reply>> call) {
        String id = session.process() + "-" + calls++;
        return session.retryUntilResponse(node -> call.apply(node, id));
    }
}
