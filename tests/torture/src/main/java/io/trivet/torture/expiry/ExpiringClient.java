package io.trivet.torture.expiry;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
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
import org.jspecify.annotations.Nullable;

/** One client: writes records with a TTL or a lease, renews them for a while, and lets them expire. */
public final class ExpiringClient implements Runnable {

    /** The prefix of the keys that only these clients write. */
    public static final String PREFIX = "expiring/";

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int SHORTEST_MILLIS = 300;
    private static final int LONGEST_MILLIS = 4_000;
    private static final int MAX_RENEWALS = 5;
    private static final int RECORDS_OF_A_LEASE = 3;

    private final Session session;
    private final int nodes;
    private final Random random;
    private final BooleanSupplier stopped;
    private final List<Lifetime> lifetimes = new ArrayList<>();
    private final List<Lifetime> renewed = new ArrayList<>();
    private int calls;

    public ExpiringClient(Session session, int nodes, Random random, BooleanSupplier stopped) {
        this.session = session;
        this.nodes = nodes;
        this.random = random;
        this.stopped = stopped;
    }

    /** All records and leases that this client has created. Read them only after it has stopped. */
    public List<Lifetime> lifetimes() {
        return lifetimes;
    }

    @Override
    public void run() {
        while (!stopped.getAsBoolean()) {
            session.use(random.nextInt(nodes), TIMEOUT);
            begin();
            renewed.removeIf(one -> one.isToBeRenewed(System.nanoTime()) && !renew(one));
            Poll.pause(PAUSE);
        }
    }

    private void begin() {
        Lifetime one = new Lifetime(
                Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1)),
                random.nextInt(MAX_RENEWALS + 1));
        String key = PREFIX + session.process() + "-" + lifetimes.size();
        boolean hasTtl = random.nextBoolean();
        boolean hasBegun = hasTtl
                ? put(one, key, WriteOptions.PLAIN.with("Kv-Ttl", text(one.ttl)))
                : post(one, "/v1/leases", Map.of("ttl", text(one.ttl)));
        if (!hasBegun) {
            return;
        }
        for (int i = 0; !hasTtl && i < RECORDS_OF_A_LEASE; i++) {
            put(one, key + "-" + i, WriteOptions.PLAIN.with("Kv-Lease", one.lease));
        }
        lifetimes.add(one);
        renewed.add(one);
    }

    /** Returns whether there is more to renew. */
    private boolean renew(Lifetime one) {
        if (one.renewals-- == 0) {
            return false;
        }
        return one.lease.isEmpty()
                ? put(
                        one,
                        one.keys.get(0),
                        WriteOptions.PLAIN.when(one.revision).with("Kv-Ttl", text(one.ttl)))
                : post(one, "/v1/leases/" + one.lease + "/keepalive", Map.of());
    }

    private boolean put(Lifetime one, String key, WriteOptions options) {
        String value = String.valueOf(calls);
        long start = System.nanoTime();
        Reply.Response response = send(
                one,
                (node, id) -> node.putAsync(key, value, options.within(TIMEOUT).with("Idempotency-Key", id)));
        if (response == null) {
            return false;
        }
        session.recordResponse(session.node(), new Put(key, value), response.storeRevision(), start);
        if (!one.keys.contains(key)) {
            one.keys.add(key);
        }
        if (one.lease.isEmpty()) {
            one.revision = response.storeRevision();
            one.renewed(start, System.nanoTime());
        }
        return true;
    }

    private boolean post(Lifetime one, String path, Object body) {
        long start = System.nanoTime();
        Reply.Response response = send(one, (node, id) -> node.postAsync(path, body, id, TIMEOUT));
        if (response == null) {
            return false;
        }
        one.lease = response.json().path("id").asText();
        one.renewed(start, System.nanoTime());
        return true;
    }

    /**
     * Retries a call until it gets a response. Returns null if the call is refused, as it is after the record or lease
     * has expired.
     */
    private Reply.@Nullable Response send(Lifetime one, BiFunction<KvClient, String, CompletableFuture<Reply>> call) {
        String id = session.process() + "-" + calls++;
        Reply reply = session.retryUntilResponse(node -> call.apply(node, id));
        if (reply.ok()) {
            return (Reply.Response) reply;
        }
        boolean isOver = reply.status() == 404 || reply.status() == 412;
        if (!isOver || System.nanoTime() < one.earliestExpiry()) {
            session.complain("a record or lease was gone too early, or refused", one + ": " + reply);
        }
        return null;
    }

    private static String text(Duration ttl) {
        return ttl.toMillis() + "ms";
    }
}
