package io.trivet.client.http;

import io.trivet.client.http.Tenure.End;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The locks on one lease. Thread-safe. Two rules make them work like locks with a TTL:
 *
 * <ul>
 *   <li>A keepalive says nothing about a lock. It extends a lock's tenure only once a later read has found the lock's token.
 *   <li>No lock expires while the lease lives. So the client must release each lock that the program does not hold.
 * </ul>
 */
public final class LeasedLocks {
    /** The default of {@code limits.max_operations}. */
    private static final int MAX_BATCH = 1000;

    private static final int MAX_ABANDONED = 100;

    private final Transport transport;
    private final Requests requests;
    private final Tenure lease;
    private final Set<Held> held = new LinkedHashSet<>();
    private final Deque<Abandoned> abandoned = new ArrayDeque<>();
    private volatile int batchSize = MAX_BATCH;

    /** The encoding of the requests about the locks. */
    public interface Requests {
        /** Builds a linearizable read of the keys. */
        Call read(List<String> keys);

        /** What a successful read has found at each key. */
        List<Holder> holders(CallResult response);

        Call release(String key, long token);
    }

    /** @param token 0 if the lock is free */
    public record Holder(long token, boolean isOnLease) {}

    private sealed interface Entry {
        String key();
    }

    private record Held(String key, long token, Tenure tenure) implements Entry {}

    private record Abandoned(String key, Runnable giveBack) implements Entry {}

    public LeasedLocks(Transport transport, Tenure lease, Requests requests) {
        this.transport = transport;
        this.requests = requests;
        this.lease = lease;
        lease.ended().thenRun(() -> held().forEach(lock -> lock.tenure.end(End.LOST)));
    }

    private synchronized List<Held> held() {
        return List.copyOf(held);
    }

    /** Keeps a lock's tenure up to date, until it ends. */
    public void add(String key, long token, Tenure tenure) {
        Held lock = new Held(key, token, tenure);
        synchronized (this) {
            held.add(lock);
        }
        tenure.ended().thenAccept(how -> {
            if (remove(lock) && how == End.LOST && lease.isAlive()) {
                transport.after(tenure.grace(), () -> release(lock));
            }
        });
        if (!lease.isAlive()) {
            tenure.end(End.LOST);
        }
    }

    private synchronized boolean remove(Held lock) {
        return held.remove(lock);
    }

    private void release(Held lock) {
        if (lease.isAlive()) {
            transport.giveBack(requests.release(lock.key, lock.token), response -> null, lease::isAlive);
        }
    }

    /**
     * Remembers a request that the program has given up, but that a stalled node may still carry out.
     *
     * @param giveBack releases the lock only if that request got it
     */
    public synchronized void abandon(String key, Runnable giveBack) {
        if (abandoned.size() == MAX_ABANDONED) {
            abandoned.removeFirst();
        }
        abandoned.add(new Abandoned(key, giveBack));
    }

    /** Reads the keys after a keepalive, one batch at a time. */
    public void check() {
        List<Entry> entries;
        synchronized (this) {
            entries = new ArrayList<>(held);
            entries.addAll(abandoned);
        }
        check(entries, lease.renewedNanos());
    }

    private void check(List<Entry> entries, long renewedNanos) {
        if (entries.isEmpty() || !lease.isAlive()) {
            return;
        }
        int size = Math.min(batchSize, entries.size());
        List<String> keys = entries.stream().limit(size).map(Entry::key).toList();
        transport.send(lease.hedged(requests.read(keys))).whenComplete((response, failure) -> {
            int status = failure == null ? response.status() : 0;
            if (status == 200) {
                List<Holder> holders = requests.holders(response);
                for (int i = 0; i < size; i++) {
                    found(entries.get(i), holders.get(i), renewedNanos);
                }
                check(entries.subList(size, entries.size()), renewedNanos);
            } else if (size > 1 && (status == 400 || status == 413)) { // the node has lower limits
                batchSize = size / 2;
                check(entries, renewedNanos);
            } else if (status == 403 && entries.get(size - 1) instanceof Abandoned) {
                synchronized (this) { // a key that the token may not read must not cost the other locks
                    abandoned.clear();
                }
                check();
            } else if (renewedNanos == lease.renewedNanos()) {
                transport.after(lease.retryPause(), () -> check(entries, renewedNanos));
            }
        });
    }

    private void found(Entry entry, Holder holder, long renewedNanos) {
        long token = holder.token;
        if (entry instanceof Held lock) {
            if (token == lock.token) {
                lock.tenure.renewed(renewedNanos);
            } else {
                remove(lock); // there is nothing to release
                lock.tenure.end(End.LOST);
            }
        } else if (entry instanceof Abandoned request
                && holder.isOnLease
                && held().stream().noneMatch(lock -> lock.token == token && lock.key.equals(request.key))) {
            request.giveBack.run();
        }
    }
}
