package io.trivet.server.embed;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * Reserves free TCP ports of the loopback address until it is closed, even while their node is down. They are below the
 * ephemeral range. A UDP socket with the same number keeps the clusters of other JVMs away. Thread-safe.
 */
public final class Ports implements IntSupplier, AutoCloseable {
    /** The ports, used round-robin, so that a client of a closed cluster does not reach the next one. */
    private static final List<Integer> RANGE =
            new ArrayList<>(IntStream.range(10_000, 12_000).boxed().toList());

    private static final AtomicInteger NEXT = new AtomicInteger();

    static {
        Collections.shuffle(RANGE);
    }

    private final Deque<DatagramSocket> held = new ArrayDeque<>();
    private final Deque<Integer> released = new ArrayDeque<>();

    /** After {@link #close}, returns the same ports again where they are still free. */
    @Override
    public synchronized int getAsInt() {
        IOException failure = null;
        for (int i = 0; i < RANGE.size(); i++) {
            int port = i == 0 && !released.isEmpty()
                    ? released.remove()
                    : RANGE.get(Math.floorMod(NEXT.getAndIncrement(), RANGE.size()));
            try {
                reserve(new InetSocketAddress(InetAddresses.forString(EmbeddedCluster.HOST), port));
                return port;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw new IllegalStateException("no port from 10000 to 11999 is free", failure);
    }

    private void reserve(InetSocketAddress address) throws IOException {
        held.add(new DatagramSocket(address));
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
        } catch (IOException e) {
            held.removeLast().close();
            throw e;
        }
    }

    @Override
    public synchronized void close() {
        held.forEach(socket -> released.add(socket.getLocalPort()));
        held.forEach(DatagramSocket::close);
        held.clear();
    }
}
