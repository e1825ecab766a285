package io.trivet.client;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A record that exists while this process lives, such as the address of a service. Thread-safe.
 *
 * <pre>{@code
 * Registration me = client.register("services/web/a", "10.0.0.7:80");
 * me.update("10.0.0.7:80 draining");
 * me.close(); // deletes the record
 * }</pre>
 *
 * <p>The record is on a lease, so it expires after its TTL if this process dies or cannot reach the cluster. The client writes it again as
 * soon as it can, after an outage of any length. It also reads the record after each third of the TTL, and repairs it if it was deleted,
 * overwritten, or rolled back by a restore.
 *
 * <p>A key should belong to one process. If another process registers the same key, its record stays, and this registration is
 * {@link State#LOST} until that record is gone.
 */
public final class Registration implements AutoCloseable {
    /** The state of a registration. */
    public enum State {
        /** The record was written, and its lease has not expired. */
        REGISTERED,
        /** The record may be missing. The client is trying to write it again. */
        LOST,
        /** The registration or its client is closed. */
        CLOSED
    }

    private final Registrar registrar;
    private final String key;
    private final Recipes recipes;
    private final Reporter<State> reporter;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    /** The lease on which the record was last written or seen; null if the record is known to be missing. */
    private volatile @Nullable Lease lease;

    private Registration(Recipes recipes, String key, RegistrationOptions options) {
        this.registrar = recipes.registrar(options.ttl());
        this.key = Recipes.canonical(key);
        this.recipes = recipes;
        this.reporter = new Reporter<>("the registration", key, options, recipes.transport.callbacks(), this::state);
    }

    static Registration open(Recipes recipes, String key, String value, RegistrationOptions options) {
        Registration registration = new Registration(recipes, key, options);
        CompletableFuture<Long> written =
                registration.registrar.add(registration, Objects.requireNonNull(value, "value"));
        try {
            Blocking.write(written);
        } catch (RuntimeException e) {
            registration.isClosed.set(true);
            registration.registrar.remove(registration);
            throw e;
        }
        registration.removed.thenRun(recipes.transport.atClose(registration::stop));
        return registration;
    }

    /** Returns the record's key. */
    public String key() {
        return key;
    }

    /** Returns the state at this moment, without a request. */
    public State state() {
        Lease current = lease;
        if (isClosed.get() || recipes.transport.isClosed()) {
            return State.CLOSED;
        }
        return current != null && current.isAlive() ? State.REGISTERED : State.LOST;
    }

    /**
     * Changes the value, and waits until the cluster has it.
     *
     * @return the revision of the record
     * @throws OutcomeUnknownException if it cannot be stored now, as in an outage. The client keeps trying with the new value
     * @throws TrivetException if the cluster refuses the value, such as for its size. The previous value stays
     * @throws IllegalStateException if the registration is closed
     */
    public synchronized long update(String value) {
        return Blocking.write(registrar.update(this, Objects.requireNonNull(value, "value")));
    }

    void storedOn(@Nullable Lease newLease) {
        lease = newLease;
        reporter.refresh();
    }

    void refresh() {
        reporter.refresh();
    }

    void failed(Throwable failure) {
        if (state() != State.CLOSED) {
            reporter.failed(failure);
        }
    }

    private void stop() {
        if (isClosed.compareAndSet(false, true)) {
            registrar.remove(this).thenRun(() -> removed.complete(null));
            reporter.refresh();
        }
    }

    /**
     * Deletes the record, and waits for that for at most the client's timeout. If the cluster cannot be reached, the record is deleted
     * later, or expires.
     */
    @Override
    public void close() {
        stop();
        Blocking.close(removed, recipes.timeout);
    }
}
