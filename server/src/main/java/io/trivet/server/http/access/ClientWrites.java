package io.trivet.server.http.access;

import io.trivet.server.auth.Authorization;
import io.trivet.server.auth.CommandAccess;
import io.trivet.server.auth.LeaseAccess;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.LockGuard;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.WriteService;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The path of every client write. It checks the token's permissions, and adds the idempotency key and the lock that
 * must be held. It binds the write to the token, so that it is not applied if the token expires or is revoked before
 * the write is in the log. Thread-safe.
 */
public final class ClientWrites {
    private static final CompletableFuture<Void> ALLOWED = CompletableFuture.completedFuture(null);

    private final ReadService reads;
    private final WriteService writes;
    private final LeaseService leases;

    public ClientWrites(ReadService reads, WriteService writes, LeaseService leases) {
        this.reads = reads;
        this.writes = writes;
        this.leases = leases;
    }

    /** Applies a command with the idempotency key and the lock from the request's headers. */
    public CompletableFuture<Outcome> write(Request request, Command command) {
        HeldLock lock = LockGuard.of(request);
        return write(request, command, idempotencyKey(request, command, lock), lock);
    }

    /** See {@link Idempotency#of}. */
    public @Nullable IdempotencyKey idempotencyKey(Request request, Command command, @Nullable HeldLock lock) {
        return Idempotency.of(request, command, lock);
    }

    /**
     * Applies a command with an explicit idempotency key and lock, where these do not follow from the headers and the
     * command alone.
     */
    public CompletableFuture<Outcome> write(
            Request request, Command command, @Nullable IdempotencyKey key, @Nullable HeldLock lock) {
        Write write = new Write(command, request.authorization().token(), key, lock);
        return whenAllowed(
                request,
                write,
                () -> writes.write(
                        write,
                        request.timeout(),
                        request.queueTimeout(),
                        request.executor(),
                        new WriteService.ResponseMemory(request::reserveResponse, request::countResponse)));
    }

    /** Runs a transaction through the log or, if it cannot change anything, as a linearizable read. */
    public CompletableFuture<Outcome> transact(Request request, Command.Transaction transaction) {
        return transact(request, transaction, Consistency.LINEARIZABLE);
    }

    /** @param consistency applies if the transaction is a read */
    public CompletableFuture<Outcome> transact(
            Request request, Command.Transaction transaction, Consistency consistency) {
        if (transaction.isWrite() || LockGuard.isIn(request)) {
            return write(request, transaction);
        }
        idempotencyKey(request, transaction, null); // refuses a header that is malformed
        Authorization authorization = request.authorization();
        return whenAllowed(
                        request,
                        new Write(transaction),
                        () -> reads.read(transaction, request.readOptions(consistency, 0), request.executor()))
                .thenApply(outcome -> {
                    authorization.requireCurrent();
                    authorization.requireConfirmed();
                    return outcome;
                });
    }

    /** Runs the call if the token permits the write. */
    private <T> CompletableFuture<T> whenAllowed(Request request, Write write, Supplier<CompletableFuture<T>> call) {
        request.authorization().require(write);
        if (!request.authorization().isCurrent()) { // replicas do not see that a token has expired by the wall clock
            return CompletableFuture.failedFuture(FailureException.tokenInvalidated());
        }
        Set<Long> touched = CommandAccess.leases(write.command());
        if (touched.isEmpty() || request.authorization().usesAnyLease()) {
            return call.get();
        }
        CompletableFuture<Void> allowed = ALLOWED;
        for (long lease : touched) {
            allowed = allowed.thenCompose(before -> requireUseOfLease(request, write.command(), lease));
        }
        return allowed.thenCompose(done -> call.get());
    }

    private CompletableFuture<Void> requireUseOfLease(Request request, Command command, long lease) {
        Authorization authorization = request.authorization();
        return leases.check(
                        view -> LeaseAccess.allows(authorization, command, lease, view),
                        request.readOptions(Consistency.LINEARIZABLE, 0),
                        request.executor())
                .thenAccept(allowed -> {
                    if (!allowed) {
                        throw authorization.mayNotUseLease();
                    }
                });
    }

    /** Requires that the caller may read all keys of a lease; it may have none. */
    public CompletableFuture<Void> requireReadOfLease(Request request, long lease) {
        Authorization authorization = request.authorization();
        authorization.requireSome(Access.READ);
        if (authorization.allowsAll()) {
            return ALLOWED;
        }
        List<KeyRange> readable = authorization.keys(Access.READ);
        return leases.areKeysWithin(lease, readable, request.linearizable(), request.executor())
                .thenAccept(within -> {
                    if (!within) {
                        throw authorization.mayNotReadLease();
                    }
                });
    }
}
