package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Commits writes through the log. Thread-safe; no method blocks. Futures fail with {@link FailureException}. */
public final class WriteService {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final StoreAccess access;
    private final ReturningWrites returning;

    /** @param maxRecordBytes the longest key and value together */
    public WriteService(StoreAccess access, int maxRecordBytes) {
        this.access = access;
        this.returning = new ReturningWrites(access, maxRecordBytes);
    }

    /**
     * The memory for the response to a write. Both functions take its length, and run on the write's thread.
     *
     * @param reserve waits for the reservation, before the write; the result is false on timeout
     * @param count counts a result that is longer than its reservation, or has none
     */
    public record ResponseMemory(LongFunction<CompletableFuture<Boolean>> reserve, LongConsumer count) {
        public static final ResponseMemory NONE =
                new ResponseMemory(bytes -> CompletableFuture.completedFuture(true), bytes -> {});
    }

    /** Commits and applies a write whose records are not sent to a client. */
    public CompletableFuture<Outcome> write(Write write, Duration timeout, Executor thread) {
        return write(write, timeout, QueueTimeout.of(timeout), thread, ResponseMemory.NONE);
    }

    /**
     * Commits and applies a write.
     *
     * @param timeout how long to wait for the cluster; restarts after a wait for memory
     * @param thread as in {@link ReplicatedLog#propose}; the future completes there, unless the outcome has large records
     * @return its outcome, also when it was refused
     */
    public CompletableFuture<Outcome> write(
            Write write, Duration timeout, QueueTimeout queueTimeout, Executor thread, ResponseMemory response) {
        long begun = access.scheduler.nanoTime();
        Supplier<Deadline> deadlines = () -> Deadline.after(timeout, queueTimeout, access.scheduler);
        if (!ReturningWrites.returnsRecords(write.command())) {
            return access.counted(timeout, begun, propose(write, 0, deadlines.get(), thread));
        } else if (!access.permits.tryAcquire()) {
            return access.overloaded();
        }
        return access.counted(
                timeout,
                begun,
                returning
                        .admit(
                                write.command(),
                                deadlines,
                                thread,
                                response,
                                (bytes, deadline) -> propose(write, bytes, deadline, thread))
                        .whenComplete((outcome, failure) -> access.permits.release()));
    }

    private CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        CompletableFuture<Outcome> proposed = write.command().isRenewal()
                ? access.log.renew(write, deadline, renewalTime(write.command())::remains, thread)
                : access.log.propose(write, outcomeBytes, deadline, thread);
        return proposed.handle((outcome, failure) -> new WriteResult(outcome, failure, access.scheduler.nanoTime()))
                .thenApplyAsync(this::outcome, thread);
    }

    private RenewalTime renewalTime(Command renewal) {
        Supplier<Long> ttl = () -> access.fromStore(() -> RenewalTime.ttlMillis(renewal, access.store));
        return new RenewalTime(access.scheduler, () -> DONE.thenApplyAsync(now -> ttl.get(), access.workers));
    }

    /** The outcome or failure of a write, and when this node learned of it, by {@link Scheduler#nanoTime}. */
    private record WriteResult(
            @Nullable Outcome outcome, @Nullable Throwable failure, long at) {}

    private Outcome outcome(WriteResult result) {
        access.metrics.responding(result.at());
        Outcome outcome = result.outcome();
        if (outcome == null) {
            throw new CompletionException(Threads.unwrap(Objects.requireNonNull(result.failure())));
        } else if (outcome instanceof Outcome.OutOfSpace refusal) {
            throw FailureException.unavailable(Cause.OUT_OF_SPACE, refusal.shortage());
        } else if (outcome instanceof Outcome.OverQuota refusal) {
            throw overQuota(refusal.quota());
        }
        access.acknowledge(outcome.revision());
        return outcome;
    }

    /** The failure names the limits, but not the usage: the client may have no permission for the other keys of the prefix. */
    private static FailureException overQuota(Quota quota) {
        List<String> limits = new ArrayList<>();
        if (quota.bytes() > quota.maxBytes()) {
            limits.add(quota.maxBytes() + " bytes");
        }
        if (quota.keys() > quota.maxKeys()) {
            limits.add(quota.maxKeys() + " keys");
        }
        return new FailureException(new Failure.OverQuota(
                quota.prefix(),
                "the prefix '" + new String(quota.prefix(), StandardCharsets.UTF_8) + "' would exceed its quota of "
                        + String.join(" and ", limits) + "; delete records there, or ask an admin to raise it"));
    }
}
