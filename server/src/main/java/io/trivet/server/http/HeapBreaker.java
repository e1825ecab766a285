package io.trivet.server.http;

import io.micrometer.core.instrument.Counter;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.connection.ClientConnections;
import io.trivet.server.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node alive whose heap holds more than flow control has counted. While the heap is nearly full, only small requests are admitted,
 * and the connections that hold most are closed. Thread-safe.
 */
public final class HeapBreaker {
    private static final Logger LOG = LoggerFactory.getLogger(HeapBreaker.class);

    private final NodeMemory memory;
    private final ClientConnections connections;
    private final Counter trips;

    HeapBreaker(NodeMemory memory, ClientConnections connections, Metrics metrics) {
        this.memory = memory;
        this.connections = connections;
        this.trips = metrics.counter("trivet.heap.full", "Collections after which the heap was nearly full");
    }

    /** Acts on the result of a collection of the whole heap. Does not block. */
    public synchronized void collected(boolean isNearlyFull) {
        boolean wasFull = memory.isHeapFull();
        memory.setHeapFull(isNearlyFull);
        if (isNearlyFull) {
            trips.increment();
            int closed = connections.closeLargest();
            if (!wasFull) {
                LOG.warn(
                        "the heap is nearly full: this node admits only small requests, and closes the connections that"
                                + " hold most ({} so far); raise -Xmx, and please report the load that has caused this",
                        closed);
            }
        } else if (wasFull) {
            LOG.info("the heap has room again, and this node admits all requests");
        }
    }
}
