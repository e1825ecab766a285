package io.trivet.torture.recipe;

import io.trivet.client.KeyValue;
import io.trivet.client.Registration;
import io.trivet.client.Registration.State;
import io.trivet.client.TrivetException;
import io.trivet.testing.Poll;
import io.trivet.torture.client.JavaClient;
import io.trivet.torture.history.History;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Registers two keys on one lease, and checks each claim by linearizable reads. In turn it goes offline until the lease is lost, has a
 * record deleted, and closes one registration while offline. A fault ends the turn.
 */
public final class RegistrationClient implements Runnable {
    /** The prefix of this client's keys, which all expire. */
    public static final String PREFIX = "registered/";

    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration STEP = Duration.ofMillis(100);

    /** A recovery must succeed within this many successful writes. */
    private static final int MAX_WRITES = 200;

    private final JavaClient client;
    private final History history;
    private final BooleanSupplier stopped;
    private final AtomicLong recoveries = new AtomicLong();

    public RegistrationClient(List<URI> nodes, String token, History history, BooleanSupplier stopped) {
        this.client = new JavaClient(nodes, token, TTL);
        this.history = history;
        this.stopped = stopped;
    }

    /** How often a record was seen to come back or to go, as it should. */
    public long recoveries() {
        return recoveries.get();
    }

    @Override
    public void run() {
        try (client) {
            for (int turn = 0; !stopped.getAsBoolean(); turn++) {
                try (Registration kept = register(turn + "/kept");
                        Registration other = register(turn + "/other")) {
                    kept.update("updated");
                    checkClaim(kept);
                    disturb(turn, kept, other);
                } catch (TrivetException e) {
                    Poll.pause(TTL);
                }
            }
        }
    }

    private Registration register(String name) {
        return client.calls().register(PREFIX + name, "first", o -> o.ttl(TTL).onFailure(fault -> {}));
    }

    private void disturb(int turn, Registration kept, Registration other) {
        switch (turn % 3) {
            case 0 -> {
                client.offline(() -> Poll.until("a registration is lost", () -> kept.state() == State.LOST));
                await("a lost registration stays lost", kept, () -> checkClaim(kept));
            }
            case 1 -> {
                client.calls().delete(kept.key());
                await("a deleted registration stays deleted", kept, () -> isUpdated(kept));
            }
            default -> {
                client.offline(other::close);
                await("a closed registration stays", other, () -> read(other).isEmpty() && checkClaim(kept));
            }
        }
    }

    private Optional<String> read(Registration registration) {
        return client.calls().get(registration.key()).map(KeyValue::text);
    }

    private boolean isUpdated(Registration registration) {
        return read(registration).equals(Optional.of("updated"));
    }

    /** Returns whether the record is registered. It may be lost and written again during one read, but not during each of three. */
    private boolean checkClaim(Registration registration) {
        for (int reads = 0; registration.state() == State.REGISTERED; reads++) {
            if (reads == 3) {
                history.complain("a registration claims a record that is missing or outdated", registration.key());
                return false;
            } else if (isUpdated(registration)) {
                return true;
            }
        }
        return false;
    }

    private void await(String violation, Registration registration, BooleanSupplier isRecovered) {
        for (int writes = 0; !isRecovered.getAsBoolean(); writes++) {
            if (writes == MAX_WRITES) {
                history.complain(violation, registration.key());
                return;
            }
            client.calls().put(PREFIX + "probe", "", o -> o.ttl(TTL));
            Poll.pause(STEP);
        }
        recoveries.incrementAndGet();
    }
}
