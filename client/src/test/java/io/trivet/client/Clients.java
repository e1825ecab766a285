package io.trivet.client;

import io.trivet.client.http.SystemClock;
import io.trivet.client.http.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Clients that ask the nodes in the order given, which others do not. */
final class Clients {
    private Clients() {}

    static TrivetClient of(ManualClock clock, Duration timeout, URI... nodes) {
        return new TrivetClient(
                new Transport(List.of(nodes), null, Duration.ofMinutes(1), () -> "", true, false, clock), timeout);
    }

    static TrivetClient of(Duration timeout, URI... nodes) {
        return new TrivetClient(
                new Transport(List.of(nodes), null, Duration.ofSeconds(2), () -> "", true, false, new SystemClock()),
                timeout);
    }
}
