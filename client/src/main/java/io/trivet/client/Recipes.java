package io.trivet.client;

import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** What the recipes of one client share. They reach the cluster only through its public calls. Thread-safe. */
final class Recipes {
    private static final long MIN_PAUSE_MILLIS = 500;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    /** This client's futures complete on the workers, so that no callback of the program delays a recovery. */
    final AsyncTrivetClient client;

    /** The source of time, of callback threads, and of the client's close. */
    final Transport transport;

    /** The default timeout of a call. */
    final Duration timeout;

    private final Map<Duration, Registrar> registrars = new ConcurrentHashMap<>();

    Recipes(AsyncTrivetClient client, Transport transport, Duration timeout) {
        this.client = client;
        this.transport = transport;
        this.timeout = timeout;
    }

    Registrar registrar(Duration ttl) {
        return registrars.computeIfAbsent(ttl, same -> new Registrar(this, ttl));
    }

    /** Returns the pause after a failure. It has jitter, as all processes see the same outage. */
    static Duration retryPause() {
        return Duration.ofMillis(ThreadLocalRandom.current().nextLong(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
    }

    /** Returns a key in the form in which the cluster returns it. A malformed key fails here, and not on each retry. */
    static String canonical(String key) {
        return Keys.of(Keys.bytes(key));
    }

    static Duration positive(Duration time, String name) {
        if (time.toMillis() < 1) {
            throw new IllegalArgumentException(name + " must be at least 1 ms, but is " + time);
        }
        return time;
    }
}
