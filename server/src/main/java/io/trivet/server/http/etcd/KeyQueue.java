package io.trivet.server.http.etcd;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.KvRead;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.WaitService;
import io.trivet.server.service.WaitingClient;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Comparison.Field;
import io.trivet.statemachine.command.Comparison.Relation;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.list.ListResult.Found;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The queue for a lock or an election, as etcd's client libraries keep it. Each client has a key below the same name,
 * attached to its lease, and the key that was created first has its turn. So clients that queue through a library and
 * clients that use the server's API share one queue.
 */
final class KeyQueue {
    /** The TTL of the lease that is granted to a client without one. */
    private static final long LEASE_SECONDS = 60;

    private static final Duration LONGEST_WAIT = Duration.ofDays(365);

    /** The delay before a read is retried that failed for lack of a leader. */
    private static final Duration RETRY = Duration.ofMillis(500);

    private static final byte[] SLASH = {'/'};

    private final Scheduler scheduler;
    private final ListService lists;
    private final WaitService waits;
    private final EtcdWrites writes;

    /**
     * A place in a queue.
     *
     * @param createRevision the create revision of its record
     * @param revision the store's revision when the place was taken, or after the last wait
     */
    record QueueEntry(byte[] name, byte[] key, long createRevision, long lease, long revision) {
        /** Returns a copy with the store's revision after a wait. */
        private QueueEntry after(long later) {
            return new QueueEntry(name, key, createRevision, lease, later);
        }
    }

    KeyQueue(Services services, EtcdWrites writes) {
        this.scheduler = services.scheduler();
        this.lists = services.lists();
        this.waits = services.waits();
        this.writes = writes;
    }

    /** The keys of all clients that queue for a name. */
    static KeyRange keys(byte[] name) {
        return KeyRange.ofPrefix(Bytes.concat(name, SLASH));
    }

    /**
     * Joins the queue, or finds the lease's existing entry, and completes once it is that entry's turn. If the client
     * disconnects before that, the entry is removed.
     *
     * @param lease the lease to which the entry is attached; 0 for a new one
     * @param value the value of the entry's record
     */
    CompletableFuture<QueueEntry> awaitTurn(Request request, ByteString name, long lease, byte[] value) {
        WaitingClient client = request.waitingClient();
        return leaseOrNew(request, lease)
                .thenCompose(id -> join(request, name.toByteArray(), id, value))
                .thenCompose(entry -> awaitTurn(request, entry, client)
                        .exceptionallyCompose(failure -> giveUp(request, entry, failure)));
    }

    /**
     * Removes the entry after a failure. Otherwise the clients after it would wait for one that has left, until its
     * lease expires.
     */
    private CompletableFuture<QueueEntry> giveUp(Request request, QueueEntry entry, Throwable failure) {
        return leave(request, entry).handle((left, failed) -> failure).thenCompose(CompletableFuture::failedFuture);
    }

    private CompletableFuture<Long> leaseOrNew(Request request, long lease) {
        return lease != 0
                ? CompletableFuture.completedFuture(lease)
                : writes.write(request, LeaseCalls.grant(0, LEASE_SECONDS))
                        .thenApply(outcome -> ((Outcome.Leased) outcome).lease());
    }

    private CompletableFuture<QueueEntry> join(Request request, byte[] name, long lease, byte[] value) {
        byte[] id = Long.toHexString(lease).getBytes(StandardCharsets.US_ASCII);
        byte[] key = request.checkedKey(Bytes.concat(name, SLASH, id));
        Lifetime lifetime = new Lifetime.OfLease(lease);
        Command.Transaction join = new Command.Transaction(
                List.of(new Comparison.Exists(key, false)),
                List.of(new Operation.Put(key, value, KvCalls.CONTENT_TYPE, lifetime)),
                List.of(new Operation.Get(key)));
        return writes.write(request, join).thenCompose(outcome -> {
            Outcome.Transacted done = (Outcome.Transacted) outcome;
            if (done.succeeded()) {
                return CompletableFuture.completedFuture(
                        new QueueEntry(name, key, done.revision(), lease, done.revision()));
            }
            KeyRecord record =
                    Objects.requireNonNull(((OperationResult.Got) done.results().get(0)).record());
            QueueEntry entry = new QueueEntry(name, key, record.createRevision(), lease, done.revision());
            return Arrays.equals(record.value(), value)
                    ? CompletableFuture.completedFuture(entry)
                    : change(request, entry, value).thenApply(changed -> entry);
        });
    }

    private CompletableFuture<QueueEntry> awaitTurn(Request request, QueueEntry entry, WaitingClient client) {
        if (client.hasLeft()) {
            return CompletableFuture.failedFuture(WaitingClient.departed());
        }
        RangeFilter before =
                new RangeFilter(1, Order.DESCENDING, Target.CREATE, 0, 0, 0, entry.createRevision() - 1, true, false);
        return retryWithoutLeader(
                        () -> lists.select(keys(entry.name()), before, fresh(request), request.executor()), client)
                .thenCompose(found -> found.items().isEmpty()
                        ? requireOwn(request, entry, client)
                        : awaitDeletion(request, found.items().get(0), client)
                                .thenCompose(deleted -> awaitTurn(request, entry.after(deleted.revision()), client)));
    }

    /**
     * Retries a read for as long as the cluster has no leader: a client that waits for its turn keeps its place, and
     * would only have to queue again.
     */
    private <T> CompletableFuture<T> retryWithoutLeader(Supplier<CompletableFuture<T>> read, WaitingClient client) {
        return read.get().exceptionallyCompose(failure -> {
            if (client.hasLeft() || !FailureException.isForLackOfLeader(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            scheduler.at(scheduler.nanoTime() + RETRY.toNanos(), () -> pause.complete(null));
            return pause.thenCompose(over -> retryWithoutLeader(read, client));
        });
    }

    /**
     * Completes when the preceding record is deleted, or the client has disconnected. This node notices that even
     * without a leader.
     */
    private CompletableFuture<KvRead> awaitDeletion(Request request, Found before, WaitingClient client) {
        long created = before.fields().createRevision();
        return waits.read(
                before.key(),
                new ReadOptions(Consistency.STALE, null, 0, 0, request.limits().maxTimeout()),
                found -> found.record() != null && found.record().createRevision() == created,
                LONGEST_WAIT,
                client,
                request.executor());
    }

    /** Checks that the entry still exists: its lease may have expired during the wait. */
    private CompletableFuture<QueueEntry> requireOwn(Request request, QueueEntry entry, WaitingClient client) {
        KeyRange own = KeyRange.ofKey(entry.key());
        return retryWithoutLeader(() -> lists.select(own, RangeFilter.ALL, fresh(request), request.executor()), client)
                .thenApply(found -> {
                    boolean isThere = !found.items().isEmpty()
                            && found.items().get(0).fields().createRevision() == entry.createRevision();
                    if (!isThere) {
                        throw EtcdErrors.SESSION_EXPIRED.exception();
                    }
                    return entry;
                });
    }

    private static ReadOptions fresh(Request request) {
        return ReadOptions.linearizable(request.limits().maxTimeout());
    }

    /** Replaces the value of an entry. The transaction does not succeed if the entry is gone. */
    CompletableFuture<Outcome.Transacted> change(Request request, QueueEntry entry, byte[] value) {
        Lifetime lifetime = new Lifetime.OfLease(entry.lease());
        return ifHeld(request, entry, new Operation.Put(entry.key(), value, KvCalls.CONTENT_TYPE, lifetime));
    }

    /** Removes an entry from the queue. */
    CompletableFuture<Outcome.Transacted> leave(Request request, QueueEntry entry) {
        return ifHeld(request, entry, new Operation.Delete(entry.key()));
    }

    private CompletableFuture<Outcome.Transacted> ifHeld(Request request, QueueEntry entry, Operation operation) {
        Comparison held =
                new Comparison.NumberIs(entry.key(), Field.CREATE_REVISION, Relation.EQUAL, entry.createRevision());
        Command.Transaction transaction = new Command.Transaction(List.of(held), List.of(operation), List.of());
        return writes.write(request, transaction).thenApply(Outcome.Transacted.class::cast);
    }

    /** Reads the first entry of a queue, if there is one. */
    CompletableFuture<ListService.Selected> first(Request request, ByteString name) {
        KeyRange keys = keys(name.toByteArray());
        request.authorization().require(Access.READ, keys);
        RangeFilter first = new RangeFilter(1, Order.ASCENDING, Target.CREATE, 0, 0, 0, 0, false, false);
        return lists.select(keys, first, fresh(request), request.executor());
    }
}
