package io.trivet.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Passes the calls of a client's registrations with one TTL to their {@link LeasedRecords}. It has a thread while there are any, which
 * alone uses the records. Thread-safe; nothing blocks.
 */
final class Registrar {
    /** Extra time, so that an attempt that times out can report the cause to its caller. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Recipes recipes;
    private final LeasedRecords records;
    private final Map<String, Registration> open = new HashMap<>();
    private final List<Runnable> requests = new ArrayList<>();
    private boolean hasThread;

    Registrar(Recipes recipes, Duration ttl) {
        this.recipes = recipes;
        this.records = new LeasedRecords(recipes, ttl, this::leaseLost);
    }

    /** Completes as {@link #update} does. */
    synchronized CompletableFuture<Long> add(Registration registration, String value) {
        if (open.putIfAbsent(registration.key(), registration) != null) {
            throw new IllegalStateException(
                    "this client has registered that key already; update or close that registration");
        }
        return update(registration, value);
    }

    /** Completes with the record's revision, or fails after the first attempt or the client's timeout. */
    synchronized CompletableFuture<Long> update(Registration registration, String value) {
        if (!registration.equals(open.get(registration.key()))) {
            throw new IllegalStateException("the registration is closed");
        }
        CompletableFuture<Long> written = new CompletableFuture<>();
        Future<?> timeout = recipes.transport.after(
                GRACE.plusNanos(TimeUnit.NANOSECONDS.convert(recipes.timeout)), // saturates, for a timeout of FOREVER
                () -> written.completeExceptionally(
                        new OutcomeUnknownException("the value was not stored within the client's timeout")));
        written.whenComplete((revision, failure) -> timeout.cancel(false));
        request(() -> records.put(registration, value, written));
        return written;
    }

    /** Completes after the first attempt, and never fails. */
    synchronized CompletableFuture<Void> remove(Registration registration) {
        open.remove(registration.key(), registration);
        CompletableFuture<Void> removed = new CompletableFuture<>();
        request(() -> records.remove(registration, removed));
        return removed;
    }

    /** Notifies the listeners from here, as the thread may be waiting for a response. */
    private void leaseLost() {
        registrations().forEach(Registration::refresh);
        wake();
    }

    private synchronized List<Registration> registrations() {
        return List.copyOf(open.values());
    }

    private synchronized void wake() {
        if (hasThread) {
            request(() -> {});
        }
    }

    private void request(Runnable request) {
        requests.add(request);
        notifyAll();
        if (!hasThread) {
            recipes.transport.threads().named("registrar").newThread(this::run).start();
            hasThread = true;
        }
    }

    private void run() {
        Future<?> timer = CompletableFuture.completedFuture(null);
        for (List<Runnable> next = awaitRequests(); !next.isEmpty(); next = awaitRequests()) {
            next.forEach(Runnable::run);
            timer.cancel(false);
            timer = recipes.transport.after(records.reconcile(), this::wake);
        }
        timer.cancel(false);
    }

    /** Waits for requests. Returns none once the thread must exit. */
    private synchronized List<Runnable> awaitRequests() {
        while (requests.isEmpty() && !open.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException e) {
                // this thread exits only when all registrations are closed
            }
        }
        List<Runnable> taken = List.copyOf(requests);
        requests.clear();
        hasThread = !taken.isEmpty();
        return taken;
    }
}
