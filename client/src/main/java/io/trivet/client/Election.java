package io.trivet.client;

import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in a leader election, which runs a task whenever this process leads. Thread-safe.
 *
 * <pre>{@code
 * Election election = client.elect("jobs/leader", "10.0.0.7:80", lock -> {
 *     while (true) {
 *         client.put("jobs/last-run", runJob(), o -> o.whileHeld(lock));
 *         Thread.sleep(60_000);
 *     }
 * });
 * }</pre>
 *
 * <p>The leader holds a {@link Lock} at the key, and candidates get it in the order of their arrival. Any client can read or watch the key
 * for the leader's value. Nothing else should write the key: any record there counts as a leader.
 *
 * <p><b>This process leads until the task returns</b>, throws, or loses the lock. In the last case the task is interrupted, a tenth of the
 * TTL before another process can lead. Once the task has ended, this process is a candidate again within a second. It keeps trying through
 * an outage of any length.
 *
 * <p>A paused process, or a task that ignores its interrupt, does not stop in time. Nor does a leader whose key is deleted, or whose
 * cluster is restored or replaced: it notices that at its next renewal. So guard writes with {@link WriteOptions#whileHeld}, and pass
 * {@link Lock#token} to other systems.
 *
 * <p>Each election has a daemon thread, which runs the task.
 */
public final class Election implements AutoCloseable {
    /** The state of a candidate. */
    public enum State {
        /** Another process leads, or the cluster cannot be reached. */
        CANDIDATE,
        /** This process holds the lock, and runs the task. */
        LEADER,
        /** The election or its client is closed. */
        CLOSED
    }

    private final AsyncTrivetClient client;
    private final Transport transport;
    private final String key;
    private final String value;
    private final Duration ttl;
    private final Lock.Task<?> task;
    private final Reporter<State> reporter;
    private final Thread thread;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile @Nullable Lock held;
    private volatile boolean isClosed;

    private Election(Recipes recipes, String key, String value, ElectionOptions options, Lock.Task<?> task) {
        this.client = recipes.client;
        this.transport = recipes.transport;
        this.key = Recipes.canonical(key);
        this.value = Objects.requireNonNull(value, "value");
        this.ttl = options.ttl();
        this.task = Objects.requireNonNull(task, "task");
        this.reporter = new Reporter<>("the election", key, options, recipes.transport.callbacks(), this::state);
        this.thread = recipes.transport.threads().named("election").newThread(this::run);
    }

    static Election start(Recipes recipes, String key, String value, ElectionOptions options, Lock.Task<?> task) {
        Election election = new Election(recipes, key, value, options, task);
        election.reporter.refresh();
        election.stopped.thenRun(recipes.transport.atClose(election::stop));
        election.thread.start();
        return election;
    }

    private void run() {
        try {
            while (isOpen()) {
                try {
                    campaign();
                } catch (Throwable e) { // the candidacy survives any failure, of the task or of a call
                    failed(e);
                }
                pause();
            }
        } finally {
            stopped.complete(null);
        }
    }

    /**
     * Clears an interrupt that the task has left. {@link #stop} sets its flag before it interrupts, so a stop is never
     * missed.
     */
    private boolean isOpen() {
        Thread.interrupted();
        return !isClosed;
    }

    private void campaign() throws Exception {
        Optional<Lock> won = Blocking.write(
                client.tryLock(key, Lock.FOR_EVER, o -> o.value(value).ttl(ttl)));
        if (won.isPresent()) {
            won.get().runWhileHeld(lock -> {
                if (isOpen() && lock.isHeld()) {
                    runTask(lock);
                }
            });
        }
    }

    private void runTask(Lock lock) throws Exception {
        held = lock;
        reporter.refresh();
        lock.lost().thenRun(reporter::refresh); // the task may ignore its interrupt
        try {
            task.run(lock);
        } finally {
            held = null;
            reporter.refresh();
        }
    }

    private void failed(Throwable failure) {
        if (state() != State.CLOSED) {
            reporter.failed(failure);
        }
    }

    private void pause() {
        try {
            if (isOpen()) {
                TimeUnit.MILLISECONDS.sleep(Recipes.retryPause().toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the state at this moment, without a request. */
    public State state() {
        Lock lock = held;
        if (isClosed || transport.isClosed()) {
            return State.CLOSED;
        }
        return lock != null && lock.isHeld() ? State.LEADER : State.CANDIDATE;
    }

    /** Returns whether the state is {@link State#LEADER}. */
    public boolean isLeader() {
        return state() == State.LEADER;
    }

    /**
     * Reads the leader's value from the cluster, as {@code client.get(key)} does.
     *
     * @return empty if no process leads
     * @throws TrivetException if the read fails
     */
    public Optional<String> leader() {
        return Blocking.read(client.get(key)).map(KeyValue::text);
    }

    /** Interrupts the task only once, so that a second close does not break its clean-up. */
    private void stop() {
        synchronized (stopped) {
            if (!isClosed) {
                isClosed = true;
                thread.interrupt();
            }
        }
        reporter.refresh();
    }

    /**
     * Withdraws this process. If it leads, the task is interrupted, and the lock is released after the task has ended. The call returns after
     * that release, or at the latest after the TTL. If the task itself calls it, it returns at once.
     */
    @Override
    public void close() {
        stop();
        if (!Thread.currentThread().equals(thread)) {
            Blocking.close(stopped, ttl);
        }
    }
}
