package io.trivet.server.http.load;

import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.http.load.HeavyHitters.Rate;
import io.trivet.server.http.message.AuditSubject;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Finds the clients and the prefixes with the most requests in the last minute. It samples about {@link #SAMPLES}
 * requests per second, each of which stands for those in between, so the others cost next to nothing. Thread-safe; no
 * method blocks for long.
 */
final class RequestCounts {
    private static final int SAMPLES = 500;
    private static final int ITEMS = 128;
    private static final int SHOWN = 10;
    private static final Duration DECAY = Duration.ofMinutes(1);
    private static final long SECOND = 1_000_000_000;

    /** Longer prefixes are truncated, so that memory is bounded. */
    private static final int MAX_PREFIX = 128;

    private static final int MAX_FOLDERS = 2;

    /** @param token the token's name; empty without a token */
    record Client(String address, String token) {}

    private final Scheduler scheduler;
    private final HeavyHitters<Client> clients;
    private final HeavyHitters<ByteBuffer> prefixes;

    /** The sampling interval: one in this many requests is counted. */
    private volatile int interval = 1;

    private long since;
    private int samples;

    RequestCounts(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.since = scheduler.nanoTime();
        this.clients = new HeavyHitters<>(ITEMS, DECAY, since);
        this.prefixes = new HeavyHitters<>(ITEMS, DECAY, since);
    }

    /** @param subjects what the request is about; called only if it is sampled */
    void count(Caller caller, Supplier<List<AuditSubject>> subjects) {
        int times = interval;
        if (times > 1 && ThreadLocalRandom.current().nextInt(times) > 0) {
            return;
        }
        Client client = new Client(caller.address().getHostAddress(), caller.name());
        List<AuditSubject> about = subjects.get();
        byte[] key = about.isEmpty() ? null : about.get(0).key();
        synchronized (this) {
            long now = scheduler.nanoTime();
            clients.add(client, times, now);
            if (key != null) {
                prefixes.add(ByteBuffer.wrap(prefix(key)), times, now);
            }
            adapt(now);
        }
    }

    private void adapt(long now) {
        samples++;
        long time = now - since;
        if (time >= SECOND || samples >= 2 * SAMPLES) {
            double perSecond = (double) interval * samples * SECOND / Math.max(1, time);
            interval = (int) Math.max(1, Math.min(perSecond / SAMPLES, 1_000_000));
            since = now;
            samples = 0;
        }
    }

    /**
     * The folder that contains a key, at most two levels deep: {@code config/db/} for {@code config/db/primary/port}.
     */
    static byte[] prefix(byte[] key) {
        int length = Math.min(key.length, MAX_PREFIX);
        int end = 0;
        int folders = 0;
        for (int i = 1; i < length && folders < MAX_FOLDERS; i++) { // a leading slash ends no folder
            if (key[i] == '/') {
                end = i + 1;
                folders++;
            }
        }
        return Arrays.copyOf(key, end == 0 ? length : end);
    }

    synchronized List<Rate<Client>> clients() {
        return clients.top(SHOWN, scheduler.nanoTime());
    }

    synchronized List<Rate<ByteBuffer>> prefixes() {
        return prefixes.top(SHOWN, scheduler.nanoTime());
    }
}
