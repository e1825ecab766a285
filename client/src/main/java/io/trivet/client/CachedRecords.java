package io.trivet.client;

import io.trivet.client.WatchEvent.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/** The records of a {@link Cache}, always those of one revision. Thread-safe, but only one thread at a time may change the records. */
final class CachedRecords {
    /** The revision before the first load. */
    static final long NONE = -1;

    private final Supplier<String> servingIncarnation;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private NavigableMap<byte[], KeyValue> records = newMap();
    private volatile long revision = NONE;

    /** The cluster incarnation of the records; empty if its nodes name none. */
    private volatile String incarnation = "";

    private volatile boolean isClosed;

    /** @param servingIncarnation the cluster incarnation that has served the client's latest call */
    CachedRecords(Supplier<String> servingIncarnation) {
        this.servingIncarnation = servingIncarnation;
    }

    private final class Waiter {
        final long wanted;
        final CompletableFuture<Void> reached = new CompletableFuture<>();

        Waiter(long wanted) {
            this.wanted = wanted;
        }

        void check() {
            if (read(() -> revision >= wanted && !areOfFormerCluster())) {
                reached.complete(null);
            } else if (isClosed) {
                reached.cancel(false);
            }
        }
    }

    /** Returns a map that is sorted as the cluster sorts keys. */
    static NavigableMap<byte[], KeyValue> newMap() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    long revision() {
        return revision;
    }

    String incarnation() {
        return incarnation;
    }

    /** Whether another incarnation has responded to the client since the records were loaded. Their revision says nothing about it. */
    boolean areOfFormerCluster() {
        return !incarnation.isEmpty() && !incarnation.equals(servingIncarnation.get());
    }

    Optional<KeyValue> get(String key) {
        byte[] bytes = Keys.bytes(key);
        return read(() -> Optional.ofNullable(records.get(bytes)));
    }

    Cache.Snapshot snapshot() {
        Map<String, KeyValue> copy = new LinkedHashMap<>();
        long at = read(() -> {
            records.values().forEach(record -> copy.put(record.key(), record));
            return revision;
        });
        return new Cache.Snapshot(at, copy);
    }

    /** Applies the changes of a revision, unless a replaced watch has done that. Returns them with their previous records. */
    List<Change> apply(WatchEvent event, String ofIncarnation) {
        List<Change> applied = new ArrayList<>();
        write(() -> {
            if (event.revision() <= revision) {
                return;
            }
            for (Change change : event.changes()) {
                byte[] key = Keys.bytes(change.key());
                KeyValue previous = change.current() == null ? records.remove(key) : records.put(key, change.current());
                applied.add(new Change(change.type(), change.key(), change.current(), previous));
            }
            revision = event.revision();
            incarnation = ofIncarnation; // a node names it from its upgrade on
        });
        return applied;
    }

    /** Moves to a later revision, if it is of the records' incarnation. The caller must know that the range has not changed up to it. */
    void advance(long later, String ofIncarnation) {
        write(() -> {
            if (incarnation.equals(ofIncarnation)) {
                revision = Math.max(revision, later);
            }
        });
    }

    /** Replaces all records at once. Returns the differences, sorted by key. */
    List<Change> replace(NavigableMap<byte[], KeyValue> loaded, long at, String ofIncarnation) {
        List<Change> differences = new ArrayList<>();
        loaded.forEach((key, record) -> {
            KeyValue previous = records.get(key);
            if (!record.equals(previous)) {
                differences.add(new Change(WatchEvent.Type.PUT, record.key(), record, previous));
            }
        });
        records.forEach((key, previous) -> {
            if (!loaded.containsKey(key)) {
                differences.add(new Change(WatchEvent.Type.DELETE, previous.key(), null, previous));
            }
        });
        write(() -> {
            records = loaded;
            revision = at;
            incarnation = ofIncarnation;
        });
        differences.sort(Comparator.comparing(change -> Keys.bytes(change.key()), Arrays::compareUnsigned));
        return differences;
    }

    /** Completes once the records have this revision of the serving cluster, or a later one. A caller that gives up must cancel it. */
    CompletableFuture<Void> reaching(long wanted) {
        Waiter waiter = new Waiter(wanted);
        waiters.add(waiter);
        waiter.reached.whenComplete((done, failure) -> waiters.remove(waiter));
        waiter.check();
        return waiter.reached;
    }

    /** Cancels all waits for a later revision, including future ones. */
    void close() {
        isClosed = true;
        waiters.forEach(Waiter::check);
    }

    private <T> T read(Supplier<T> reader) {
        lock.readLock().lock();
        try {
            return reader.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    private void write(Runnable writer) {
        lock.writeLock().lock();
        try {
            writer.run();
        } finally {
            lock.writeLock().unlock();
        }
        waiters.forEach(Waiter::check);
    }
}
