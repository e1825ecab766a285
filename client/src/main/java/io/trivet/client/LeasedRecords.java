package io.trivet.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of registrations in the cluster, on one lease. Used by one thread, which it blocks.
 *
 * <p>A write with an unknown outcome may be applied at any later time. It could bring back an old value, or a closed registration, which
 * the lease would then keep for ever. So <b>any doubt replaces the lease</b>, as its loss does: the records move to a new one, and the old
 * one is revoked. Late writes then fail, and leftovers are deleted.
 */
final class LeasedRecords {
    private static final int CONCURRENT_WRITES = 32;
    private static final int KEYS_PER_READ = 100;

    /** The request itself is wrong or forbidden. Other failures concern all records, and pass. */
    private static final Set<Integer> REFUSALS = Set.of(400, 403, 409, 413, 414, 431);

    private final Recipes recipes;
    private final AsyncTrivetClient client;
    private final Duration ttl;
    private final Runnable lost;
    private final Map<Registration, Entry> entries = new LinkedHashMap<>();
    private final Set<Entry> unwritten = new LinkedHashSet<>();
    private final List<Removal> removals = new ArrayList<>();
    private @Nullable Lease lease;

    /** Kept until its records have moved, so that watchers see no gap. */
    private @Nullable Lease previous;

    private boolean isInDoubt;
    private long checkedNanos;

    private static final class Entry {
        final Registration registration;
        String value = "";

        /** The value to return to, if the cluster refuses this one. */
        String accepted = "";

        /** The revision of the last successful write; 0 before the first. */
        long revision;

        /** The caller that waits for the next write. */
        @Nullable CompletableFuture<Long> caller;

        Entry(Registration registration) {
            this.registration = registration;
        }

        String key() {
            return registration.key();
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

    /** Takes effect in the next {@link #reconcile}. */
    void put(Registration registration, String value, CompletableFuture<Long> caller) {
        Entry entry = entries.computeIfAbsent(registration, Entry::new);
        entry.value = value;
        entry.caller = caller;
        unwritten.add(entry);
    }

    /** Takes effect in the next {@link #reconcile}. */
    void remove(Registration registration, CompletableFuture<Void> caller) {
        Entry entry = entries.remove(registration);
        unwritten.remove(entry);
        removals.add(new Removal(registration.key(), entry == null ? 0 : entry.revision, caller));
        if (entry != null && entry.caller != null) {
            entry.caller.completeExceptionally(new TrivetException("the registration is closed"));
        }
    }

    /** Makes one attempt to bring the cluster up to date, and completes all callers. Returns when to call it again. */
    Duration reconcile() {
        try {
            if (entries.isEmpty()) {
                revokePrevious();
                previous = lease;
                lease = null;
            } else {
                deleteRemoved();
                Lease current = usableLease();
                if (untilCheck().isNegative()) {
                    checkedNanos = recipes.transport.nanoTime();
                    inBatches(List.copyOf(entries.values()), KEYS_PER_READ, batch -> check(batch, current));
                }
                inBatches(List.copyOf(unwritten), CONCURRENT_WRITES, batch -> write(batch, current));
            }
            revokePrevious();
            return untilCheck();
        } catch (RuntimeException e) {
            List.copyOf(entries.values()).forEach(entry -> failed(entry, e));
            return Recipes.retryPause();
        } finally {
            removals.forEach(removal -> removal.caller.complete(null));
            removals.clear();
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

    /** The condition spares a record that another process has written since. */
    private void deleteRemoved() {
        for (Removal removal : removals) {
            try {
                if (removal.revision > 0 && !isInDoubt) {
                    Blocking.write(client.delete(removal.key, o -> o.ifRevision(removal.revision)));
                }
            } catch (RuntimeException e) {
                isInDoubt = !(e instanceof ConditionFailedException changed && changed.modRevision() == 0);
            }
        }
    }

    private Lease usableLease() {
        Lease current = lease;
        if (current != null && current.isAlive() && !isInDoubt) {
            return current;
        }
        Lease granted = Blocking.write(client.lease(ttl));
        granted.lost().thenRun(lost);
        revokePrevious();
        previous = current;
        lease = granted;
        isInDoubt = false;
        checkedNanos = recipes.transport.nanoTime();
        unwritten.addAll(entries.values());
        return granted;
    }

    private void revokePrevious() {
        if (previous != null) {
            previous.close();
            previous = null;
        }
    }

    /** Waits for all writes of the batch, so that none is in flight during the next attempt. */
    private void write(List<Entry> batch, Lease current) {
        List<CompletableFuture<Long>> writes = batch.stream()
                .map(entry -> client.put(entry.key(), entry.value, o -> o.lease(current)))
                .toList();
        RuntimeException failure = null;
        for (int i = 0; i < batch.size(); i++) {
            try {
                written(batch.get(i), Blocking.write(writes.get(i)), current);
            } catch (RuntimeException e) {
                if (isRefusal(e)) {
                    refused(batch.get(i), e);
                } else {
                    isInDoubt |= e instanceof OutcomeUnknownException || isLeaseGone(e);
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static boolean isRefusal(RuntimeException failure) {
        return failure instanceof TrivetException e
                && !(e instanceof OutcomeUnknownException)
                && REFUSALS.contains(e.status());
    }

    private static boolean isLeaseGone(RuntimeException failure) {
        return failure instanceof TrivetException e && e.code().equals("lease_not_found");
    }

    private void written(Entry entry, long revision, Lease current) {
        unwritten.remove(entry);
        entry.accepted = entry.value;
        entry.revision = revision;
        entry.registration.storedOn(current);
        if (entry.caller != null) {
            entry.caller.complete(revision);
            entry.caller = null;
        }
    }

    /** The next check tries again, if the record is missing. */
    private void refused(Entry entry, RuntimeException failure) {
        unwritten.remove(entry);
        entry.value = entry.accepted;
        failed(entry, failure);
    }

    private void failed(Entry entry, RuntimeException failure) {
        CompletableFuture<Long> caller = entry.caller;
        entry.caller = null;
        if (entry.revision == 0) { // register() fails, and must leave nothing to retry
            entries.remove(entry.registration);
            unwritten.remove(entry);
        }
        if (caller == null) {
            entry.registration.failed(failure);
        } else if (unwritten.contains(entry) && !(failure instanceof OutcomeUnknownException)) {
            caller.completeExceptionally(
                    new OutcomeUnknownException("the value is not stored yet: " + failure.getMessage(), failure));
        } else {
            caller.completeExceptionally(failure);
        }
    }

    /** A read that is refused is split, because of one key that is forbidden, or a node's lower limits. */
    private void check(List<Entry> batch, Lease current) {
        List<Operation<List<KeyValue>>> reads = batch.stream()
                .map(entry -> Operation.list(Range.between(entry.key(), entry.key() + "\0"), ListOptions::keysOnly))
                .toList();
        TransactionResult result;
        try {
            result = Blocking.read(client.transact(Transaction.when().then(reads.toArray(Operation<?>[]::new))));
        } catch (TrivetException e) {
            if (!isRefusal(e)) { // a transaction's unknown outcome would mislead, as this one only reads
                throw new TrivetException(
                        "the record cannot be read: " + e.detail(), e.status(), e.code(), e.getCause());
            } else if (batch.size() > 1) {
                inBatches(batch, (batch.size() + 1) / 2, half -> check(half, current));
            } else if (!unwritten.contains(batch.get(0))) {
                batch.get(0).registration.failed(e);
            }
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            List<KeyValue> found = result.get(reads.get(i));
            compare(batch.get(i), found.isEmpty() ? null : found.get(0), current);
        }
    }

    /** Two processes with one key must not overwrite each other in turns. */
    private void compare(Entry entry, @Nullable KeyValue found, Lease current) {
        if (unwritten.contains(entry)
                || (found != null && found.modRevision() == entry.revision && isOn(found, current))) {
            return;
        }
        entry.registration.storedOn(null);
        if (found == null || found.lease() == null || isOn(found, current)) {
            unwritten.add(entry);
        } else {
            entry.registration.failed(new TrivetException("the key has a record of another lease, " + found.lease()));
        }
    }

    private static boolean isOn(KeyValue record, Lease lease) {
        return lease.id().equals(record.lease());
    }
}
