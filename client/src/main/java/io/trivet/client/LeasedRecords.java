package io.trivet.client;

import io.trivet.client.admin.LeaseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of registrations in the cluster, on one lease. Used by one thread, which it blocks. Two rules cover all failures:
 *
 * <ul>
 *   <li><b>A check makes the lease's records equal to the entries.</b> It runs after each third of the TTL, and after each failure. So
 *       it does not matter whether a restore, an operator or a write with an unknown outcome has caused a difference.
 *   <li><b>Only a registration's first write is unconditional.</b> All later ones name the record that they replace or delete. So they
 *       neither take a key back from a successor, nor overtake each other.
 * </ul>
 */
final class LeasedRecords {
    private static final int CONCURRENT_WRITES = 32;
    private static final int KEYS_PER_READ = 100;
    private static final String LEASE_NOT_FOUND = "lease_not_found";

    /**
     * The statuses of a request that is itself invalid or forbidden. Other failures affect all records, and are
     * temporary.
     */
    private static final Set<Integer> REFUSALS = Set.of(400, 403, 409, 413, 414, 431);

    private final Recipes recipes;
    private final AsyncTrivetClient client;
    private final Duration ttl;
    private final Runnable lost;
    private final Map<Registration, Entry> entries = new LinkedHashMap<>();
    private final Set<Entry> unwritten = new LinkedHashSet<>();
    private final List<Removal> removals = new ArrayList<>();

    /**
     * The last lease is current. The others are lost, and are revoked once their records have moved, so that watchers
     * see no gap.
     */
    private final List<Lease> leases = new ArrayList<>();

    private boolean mustCheck;
    private long checkedNanos;

    private static final class Entry {
        final Registration registration;
        String value = "";

        /** The value before the last update, to return to if the cluster refuses that. */
        String previous = "";

        /** The value of the last successful write. */
        String stored = "";

        /** The revision of the last successful write; 0 before the first. */
        long written;

        /** The revision of the record that the next write may replace; 0 if the key has none. */
        long replaceable;

        /** The caller that waits for the next write. */
        @Nullable CompletableFuture<Long> caller;

        Entry(Registration registration) {
            this.registration = registration;
        }

        String key() {
            return registration.key();
        }

        /** Whether {@code register} has thrown before the first write. That write could replace a successor's record. */
        boolean isAbandoned() {
            return written == 0 && caller != null && caller.isDone();
        }
    }

    private record Removal(String key, long revision, CompletableFuture<Void> caller) {}

    /** @param lost runs on any thread when a lease is lost */
    LeasedRecords(Recipes recipes, Duration ttl, Runnable lost) {
        this.recipes = recipes;
        this.client = recipes.client;
        this.ttl = ttl;
        this.lost = lost;
    }

    /** Sets a registration's value. Takes effect in the next {@link #reconcile}. */
    void put(Registration registration, String value, CompletableFuture<Long> caller) {
        Entry entry = entries.computeIfAbsent(registration, Entry::new);
        if (!value.equals(entry.value)) {
            entry.previous = entry.value;
            entry.value = value;
        }
        entry.caller = caller;
        unwritten.add(entry);
    }

    /** Removes a registration. Takes effect in the next {@link #reconcile}. */
    void remove(Registration registration, CompletableFuture<Void> caller) {
        Entry entry = entries.remove(registration);
        unwritten.remove(entry);
        removals.add(new Removal(registration.key(), entry == null ? 0 : entry.written, caller));
        if (entry != null && entry.caller != null) {
            entry.caller.completeExceptionally(new TrivetException("the registration is closed"));
        }
    }

    /** Makes one attempt to bring the cluster up to date, and completes all callers. Returns when to call it again. */
    Duration reconcile() {
        try {
            if (entries.isEmpty()) {
                revoke(leases);
                return ttl;
            }
            removals.forEach(this::delete);
            Lease lease = liveLease();
            try {
                update(lease);
            } catch (TrivetException e) {
                if (!isLeaseGone(e)) {
                    throw e;
                }
                lease.end(); // the next keepalive would find the same
                lost.run();
                update(liveLease());
            }
            revoke(leases.subList(0, leases.size() - 1));
            return untilCheck();
        } catch (RuntimeException | Error e) { // the thread must survive
            mustCheck = true;
            List.copyOf(entries.values()).forEach(entry -> failed(entry, e));
            return Recipes.retryPause();
        } finally {
            removals.forEach(removal -> removal.caller.complete(null));
            removals.clear();
        }
    }

    private void update(Lease lease) {
        if (mustCheck || untilCheck().isNegative()) {
            check(lease);
        }
        writeUnwritten(lease);
        writeUnwritten(lease); // retries the writes whose condition has failed
        if (!unwritten.isEmpty()) {
            throw new TrivetException("another client keeps changing a registered record");
        }
    }

    private Duration untilCheck() {
        return ttl.dividedBy(3).minusNanos(recipes.transport.nanoTime() - checkedNanos);
    }

    private static <T> void inBatches(List<T> all, int size, Consumer<List<T>> action) {
        for (int from = 0; from < all.size(); from += size) {
            action.accept(all.subList(from, Math.min(all.size(), from + size)));
        }
    }

    private static void revoke(List<Lease> old) {
        old.forEach(Lease::close);
        old.clear();
    }

    private Lease liveLease() {
        if (leases.isEmpty() || !leases.get(leases.size() - 1).isAlive()) {
            Lease granted = Blocking.write(client.lease(ttl));
            granted.lost().thenRun(lost);
            leases.add(granted);
            checkedNanos = recipes.transport.nanoTime();
            mustCheck = leases.size() > 1;
            unwritten.addAll(entries.values());
        }
        return leases.get(leases.size() - 1);
    }

    private static boolean isLeaseGone(TrivetException failure) {
        return failure.code().equals(LEASE_NOT_FOUND);
    }

    private void delete(Removal removal) {
        if (removal.revision > 0 && !tryDelete(removal.key, removal.revision)) {
            deleteIfOurs(removal.key);
        }
    }

    private void deleteIfOurs(String key) {
        Blocking.read(client.get(key)).filter(this::isOurs).ifPresent(record -> tryDelete(key, record.modRevision()));
    }

    /** Returns false if the record has another revision. */
    private boolean tryDelete(String key, long revision) {
        try {
            Blocking.write(client.delete(key, o -> o.ifRevision(revision)));
            return true;
        } catch (ConditionFailedException e) {
            return false;
        }
    }

    private static boolean isRefusal(TrivetException failure) {
        return !(failure instanceof OutcomeUnknownException) && REFUSALS.contains(failure.status());
    }

    private void writeUnwritten(Lease lease) {
        unwritten.removeIf(Entry::isAbandoned);
        inBatches(List.copyOf(unwritten), CONCURRENT_WRITES, batch -> write(batch, lease));
    }

    /** Writes a batch. Handles the outcome of every write before it throws. */
    private void write(List<Entry> batch, Lease lease) {
        List<CompletableFuture<Long>> writes =
                batch.stream().map(entry -> send(entry, lease)).toList();
        List<Entry> conflicts = new ArrayList<>();
        RuntimeException failure = null;
        for (int i = 0; i < batch.size(); i++) {
            try {
                written(batch.get(i), Blocking.write(writes.get(i)), lease);
            } catch (ConditionFailedException e) {
                conflicts.add(batch.get(i));
            } catch (TrivetException e) {
                if (isRefusal(e)) {
                    refused(batch.get(i), e);
                } else {
                    failure = e;
                }
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        inBatches(conflicts, KEYS_PER_READ, this::check);
    }

    private CompletableFuture<Long> send(Entry entry, Lease lease) {
        return client.put(entry.key(), entry.value, options -> {
            options.lease(lease);
            if (entry.replaceable > 0) {
                options.ifRevision(entry.replaceable);
            } else if (entry.written > 0) {
                options.ifAbsent();
            }
        });
    }

    private void written(Entry entry, long revision, Lease lease) {
        unwritten.remove(entry);
        entry.previous = entry.value;
        entry.stored = entry.value;
        entry.written = revision;
        entry.replaceable = revision;
        entry.registration.storedOn(lease);
        if (entry.caller != null) {
            entry.caller.complete(revision);
            entry.caller = null;
        }
    }

    /** Returns to the previous value, which may still need its write. The next check tries again, if the record is missing. */
    private void refused(Entry entry, TrivetException failure) {
        entry.value = entry.previous;
        entry.previous = entry.stored;
        if (entry.value.equals(entry.stored)) {
            unwritten.remove(entry);
        } else {
            unwritten.add(entry);
        }
        report(entry, failure, failure);
    }

    /** A failed update is retried, so its caller must not learn that nothing has changed. */
    private void failed(Entry entry, Throwable failure) {
        if (entry.written == 0 || failure instanceof OutcomeUnknownException) {
            report(entry, failure, failure);
        } else {
            report(
                    entry,
                    failure,
                    new OutcomeUnknownException("the value is not stored yet: " + failure.getMessage(), failure));
        }
    }

    /**
     * Reports a failure to the caller if it still waits, or else to the listener. A registration whose first write has
     * failed is dropped.
     */
    private void report(Entry entry, Throwable failure, Throwable forCaller) {
        CompletableFuture<Long> caller = entry.caller;
        entry.caller = null;
        if (entry.written == 0) {
            entries.remove(entry.registration);
            unwritten.remove(entry);
        }
        if (caller == null || !caller.completeExceptionally(forCaller)) {
            entry.registration.failed(failure);
        }
    }

    private void check(Lease lease) {
        LeaseStatus status = Blocking.read(client.leaseStatus(lease.id()))
                .orElseThrow(() -> new TrivetException("the lease has expired or was revoked", 404, LEASE_NOT_FOUND));
        Set<String> strays = new HashSet<>(status.keys());
        entries.values().forEach(entry -> strays.remove(entry.key()));
        strays.forEach(this::deleteIfOurs);
        List<Entry> established =
                entries.values().stream().filter(entry -> entry.written > 0).toList();
        inBatches(established, KEYS_PER_READ, this::check);
        mustCheck = false;
        checkedNanos = recipes.transport.nanoTime();
    }

    /**
     * Compares a batch with the cluster. A refused read is split, as the cause may be one forbidden key, or a node's
     * lower limits.
     */
    private void check(List<Entry> batch) {
        List<Operation<List<KeyValue>>> reads = batch.stream()
                .map(entry -> Operation.list(Range.between(entry.key(), entry.key() + "\0"), ListOptions::keysOnly))
                .toList();
        try {
            TransactionResult result =
                    Blocking.read(client.transact(Transaction.when().then(reads.toArray(Operation<?>[]::new))));
            for (int i = 0; i < batch.size(); i++) {
                compare(batch.get(i), result.get(reads.get(i)).stream().findFirst());
            }
        } catch (TrivetException e) {
            if (!isRefusal(e)) { // an unknown outcome would mislead, as this transaction only reads
                throw new TrivetException("cannot read the record: " + e.detail(), e.status(), e.code(), e.getCause());
            } else if (batch.size() > 1) {
                inBatches(batch, (batch.size() + 1) / 2, this::check);
            } else {
                refused(batch.get(0), e);
            }
        }
    }

    /** Only a newer record on another lease is a successor's. An older one has come back with a restore. */
    private void compare(Entry entry, Optional<KeyValue> found) {
        long revision = found.map(KeyValue::modRevision).orElse(0L);
        String lease = found.map(KeyValue::lease).orElse(null);
        boolean isOurs = found.filter(this::isOurs).isPresent();
        if (!isOurs) {
            entry.registration.storedOn(null);
        }
        if (!isOurs && lease != null && revision > entry.written) {
            unwritten.remove(entry);
            failed(entry, new TrivetException("the key has a record of another lease, " + lease));
            return;
        }
        entry.replaceable = revision;
        if (entry.registration.state() == Registration.State.LOST || revision != entry.written) {
            unwritten.add(entry);
        }
    }

    private boolean isOurs(KeyValue record) {
        return leases.stream().anyMatch(lease -> lease.id().equals(record.lease()));
    }
}
