package io.trivet.torture.fault.client;

import io.trivet.testing.RawHttp2;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Variant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Opens a connection with each {@link ClientFault} to one node, which must go on serving a {@link Neighbour}. */
public final class Http2Clients {

    private static final Duration RECOVERY = Duration.ofSeconds(30);

    /**
     * How long other clients may keep a client from being served. A node reclaims the memory of bodies that never come
     * after {@code http.request_body_timeout}, 30 s, even if no client needs it, so the check has to fail before that.
     */
    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(20);

    public static final Fault FAULT = Fault.of("http2-clients", Http2Clients::strike, Variant.anyNode(0, 0))
            .withoutOverlap()
            .recoveringIn(Duration.ofSeconds(7));

    private Http2Clients() {}

    private static void strike(Injection injection) {
        NodeProcess node = injection.take().get(0);
        Neighbour neighbour = new Neighbour(node.client());
        if (!injection.hold(RECOVERY, neighbour::isServed)) {
            throw new Injection.Skipped("the node has not recovered from another fault");
        }
        node.client().put(ClientFault.LARGE_KEY, ClientFault.LARGE_VALUE, WriteOptions.PLAIN);
        for (ClientFault fault : ClientFault.values()) {
            try (RawHttp2 connection = node.client().http2()) {
                fault.sendOn(connection);
                requireService(injection, node, neighbour, "during " + fault);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            requireService(injection, node, neighbour, "after " + fault);
        }
    }

    private static void requireService(Injection injection, NodeProcess node, Neighbour neighbour, String when) {
        long start = System.nanoTime();
        if (!injection.hold(SERVICE_TIMEOUT, neighbour::isServed) && !injection.stopping()) {
            injection.violation(node, "did not serve another client for " + SERVICE_TIMEOUT.toSeconds() + " s " + when);
        }
        Duration waited = Duration.ofNanos(System.nanoTime() - start);
        injection.note(when + " " + waited.toMillis() + " ms");
    }
}
