package io.trivet.client;

import io.trivet.client.http.Call;
import io.trivet.client.http.Renewal;
import io.trivet.client.http.Tenure;
import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this process holds. The client renews it until it is closed. It works the same with a TTL and on a lease. Thread-safe.
 *
 * <pre>{@code
 * client.lock("jobs/report").runWhileHeld(lock -> {
 *     String report = compute();
 *     client.put("reports/latest", report, o -> o.whileHeld(lock));
 * });
 * }</pre>
 *
 * <p>A paused process can resume after another has got its lock. So guard its writes: with {@link WriteOptions#whileHeld} in Trivet, and
 * with the {@linkplain #token fencing token} in other systems.
 *
 * @see Election
 */
public final class Lock implements AutoCloseable {
    /** How long a call without a limit waits for a lock. */
    static final Duration FOR_EVER = Duration.ofDays(365);

    /** The error code for a lock that is not held. */
    static final String GONE = "lock_lost";

    private final Transport transport;
    private final String key;
    private final long token;
    private final String incarnation;
    private final Tenure tenure;
    private final Duration minHold;

    /** When the grant has arrived, which is after the cluster has made it. */
    private final long grantedNanos;

    /** The tenure whose TTL keeps the record in the cluster: the lock's own, or its lease's. */
    private final Tenure keeper;

    /** The thread that first released the lock. */
    private final AtomicReference<@Nullable Thread> releaser = new AtomicReference<>();

    /**
     * The work to do while a lock is held.
     *
     * @param <E> the exception that it may throw
     */
    @FunctionalInterface
    public interface Task<E extends Exception> {
        /** Does the work. It should end soon after its thread is interrupted. */
        void run(Lock lock) throws E;
    }

    /** @param sentNanos when the request for the lock, or its latest renewal, was sent */
    Lock(Transport transport, String key, long token, String incarnation, LockOptions options, long sentNanos) {
        this.transport = transport;
        this.key = key;
        this.token = token;
        this.incarnation = incarnation;
        this.minHold = options.minHold();
        this.grantedNanos = transport.nanoTime();
        Lease lease = options.lease();
        if (lease == null) {
            tenure = new Tenure(transport, options.ttl(), sentNanos);
            keeper = tenure;
            Renewal.start(transport, tenure, timeout -> call(key, token, incarnation, "PUT", timeout), () -> {});
        } else {
            keeper = lease.tenure();
            long renewedNanos = keeper.renewedNanos();
            tenure = new Tenure(transport, keeper.ttl(), sentNanos - renewedNanos < 0 ? sentNanos : renewedNanos);
            lease.locks().add(key, token, tenure);
        }
    }

    static Call call(String key, long token, String incarnation, String method, Duration timeout) {
        return new Call(Call.Kind.REPEATABLE_WRITE, method, "/v1/locks/" + Json.path(key), timeout)
                .query("token", String.valueOf(token))
                .boundTo(incarnation, GONE)
                .urgent();
    }

    /** Returns the lock's key. */
    public String key() {
        return key;
    }

    /** Returns the fencing token. Each later holder has a higher one. */
    public long token() {
        return token;
    }

    /** The cluster incarnation that has issued the token. */
    String incarnation() {
        return incarnation;
    }

    /** Returns the value of the header {@code Kv-Lock}, with which other HTTP clients guard their writes by this lock. */
    public String header() {
        return header(key, token);
    }

    static String header(String key, long token) {
        return Json.path(key) + ";token=" + token;
    }

    /**
     * Returns whether the lock is neither released nor {@linkplain #lost lost}. It cannot have expired while this is true, but another
     * client may have deleted it since the last renewal. Once false, it stays false.
     */
    public boolean isHeld() {
        return tenure.isAlive();
    }

    /**
     * Returns a future that completes when the lock is lost, and never after it is released. Callers share it, so it cannot be cancelled or
     * completed, and {@code orTimeout} returns another. The lock is lost
     *
     * <ul>
     *   <li>at once, if its lease or the client is closed;
     *   <li>at the next renewal, if its key was deleted, its lease revoked, or the cluster restored or replaced;
     *   <li>a tenth of the TTL before it can expire, if renewals fail.
     * </ul>
     */
    public CompletableFuture<Void> lost() {
        return tenure.lost();
    }

    /** Returns why the renewals since the last successful one have failed, such as with a 401; empty if none has. */
    public Optional<TrivetException> renewalFailure() {
        return Optional.ofNullable(keeper.refusal()).map(response -> new TrivetException(response, ""));
    }

    /**
     * Runs a task in this thread, and then releases the lock. If the lock is lost meanwhile, or another thread releases it, this thread is
     * interrupted.
     *
     * @throws LockLostException in those cases, however the task has ended; and without running the task if the lock is not held
     * @throws E if the task throws it
     */
    public <E extends Exception> void runWhileHeld(Task<E> task) throws E {
        Objects.requireNonNull(task, "task");
        if (!isHeld()) {
            close();
            throw lostException(null);
        }
        Thread thread = Thread.currentThread();
        Interruption interruption = new Interruption(thread);
        tenure.ended().thenRun(() -> {
            if (isTakenFrom(thread)) {
                interruption.interrupt();
            }
        });
        try {
            task.run(this);
        } catch (Throwable e) {
            end(interruption, e);
            throw e;
        }
        end(interruption, null);
    }

    private boolean isTakenFrom(Thread thread) {
        return !isHeld() && (tenure.ended().join() == Tenure.End.LOST || !thread.equals(releaser.get()));
    }

    private void end(Interruption interruption, @Nullable Throwable failure) {
        boolean wasLost = interruption.end() || isTakenFrom(Thread.currentThread());
        close();
        if (wasLost) {
            throw lostException(failure);
        }
    }

    private LockLostException lostException(@Nullable Throwable cause) {
        String why =
                renewalFailure().map(failure -> ": " + failure.getMessage()).orElse("");
        return new LockLostException("the lock " + key + " is no longer held" + why, cause);
    }

    /** Interrupts a thread at most once, and never after its task has finished. */
    private static final class Interruption {
        private final Thread thread;
        private boolean hasEnded;
        private boolean wasInterrupted;

        Interruption(Thread thread) {
            this.thread = thread;
        }

        synchronized void interrupt() {
            if (!hasEnded) {
                wasInterrupted = true;
                thread.interrupt();
            }
        }

        /** Prevents further interrupts, and clears one that was sent. Returns whether there was one. */
        synchronized boolean end() {
            hasEnded = true;
            if (wasInterrupted) {
                Thread.interrupted();
            }
            return wasInterrupted;
        }
    }

    /**
     * Releases the lock, even if the client is closed meanwhile. The future completes when others can have it, or after at most 15 s
     * without a response. The client then retries in the background, until the lock or its lease expires. Before
     * {@link LockOptions#holdAtLeast} has passed, others can have the lock only then.
     */
    public CompletableFuture<Void> release() {
        return transport.callbacks().observe(giveBack(minHold));
    }

    /** @param hold how long after its grant the lock is to be free */
    CompletableFuture<Void> giveBack(Duration hold) {
        releaser.compareAndSet(null, Thread.currentThread());
        tenure.end(Tenure.End.RELEASED);
        Duration rest = hold.minusNanos(transport.nanoTime() - grantedNanos);
        Call call = call(key, token, incarnation, "DELETE", tenure.timeout());
        return transport.giveBack(
                rest.toMillis() < 1 ? call : call.query("after", Json.duration(rest)),
                response -> response.code().equals("unknown_parameter") ? renewal(rest) : null,
                keeper::isWithinTtl);
    }

    /** What replaces a delayed release at a node of 0.10.0. Remove at floor 12. */
    private Call renewal(Duration ttl) {
        return call(key, token, incarnation, "PUT", tenure.timeout())
                .body(Json.bytes(Json.object().put("ttl", Json.duration(ttl))));
    }

    /** Releases the lock as {@link #release} does, and waits for that. An interrupted thread waits too, and stays interrupted. */
    @Override
    public void close() {
        Blocking.close(giveBack(minHold), Tenure.MAX_TIMEOUT);
    }
}
