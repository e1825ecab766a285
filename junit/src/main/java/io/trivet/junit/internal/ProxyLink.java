package io.trivet.junit.internal;

import io.trivet.junit.TrivetLink;
import io.trivet.server.concurrent.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** A TCP proxy for each node. It has a thread for each port, and two for each connection. */
final class ProxyLink implements TrivetLink {
    private static final ThreadFactory THREADS = Threads.named("trivet-link");
    private static final int BACKLOG = 1000;

    private enum Fault {
        NONE,
        DROPS_RESPONSES,
        CUT
    }

    private final Consumer<TrivetLink> onClose;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();
    private final Set<Relay> relays = new HashSet<>();

    /** The relays that have lost bytes, and so cannot continue once the fault is healed. */
    private final Set<Relay> broken = new HashSet<>();

    private Fault fault = Fault.NONE;
    private boolean isClosed;

    ProxyLink(String[] nodes, Consumer<TrivetLink> onClose) {
        this.onClose = onClose;
        try {
            for (String endpoint : nodes) {
                URI node = URI.create(endpoint);
                ServerSocket listener = new ServerSocket(0, BACKLOG, InetAddress.getByName(node.getHost()));
                listeners.add(listener);
                endpoints.add(node.getScheme() + "://" + node.getHost() + ":" + listener.getLocalPort());
                THREADS.newThread(() -> accept(listener, node)).start();
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException("cannot open a port for the link", e);
        }
    }

    private void accept(ServerSocket listener, URI node) {
        try {
            while (true) {
                Socket client = listener.accept();
                add(new Relay(client, node, this));
            }
        } catch (IOException e) {
            // the link is closed
        }
    }

    private synchronized void add(Relay relay) {
        if (isClosed) {
            relay.close();
        } else {
            relays.add(relay);
            relay.start(THREADS);
        }
    }

    synchronized void remove(Relay relay) {
        relays.remove(relay);
        broken.remove(relay);
    }

    /** What a relay has read. */
    enum Traffic {
        REQUEST,
        RESPONSE,
        /** HTTP/2's frames that a client needs before it sends requests. */
        CONTROL
    }

    /** Returns whether a relay may pass on what it has just read. */
    synchronized boolean passes(Relay relay, Traffic traffic) {
        boolean isLost = fault == Fault.CUT || (fault == Fault.DROPS_RESPONSES && traffic == Traffic.RESPONSE);
        if (isLost && relays.contains(relay)) {
            broken.add(relay);
        }
        return !isLost;
    }

    private synchronized void set(Fault next) {
        if (next != fault) {
            List.copyOf(broken).forEach(Relay::close);
            fault = next;
        }
    }

    @Override
    public String[] endpoints() {
        return endpoints.toArray(String[]::new);
    }

    @Override
    public void cut() {
        set(Fault.CUT);
    }

    @Override
    public void dropResponses() {
        set(Fault.DROPS_RESPONSES);
    }

    @Override
    public void heal() {
        set(Fault.NONE);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        listeners.forEach(Relay::closeQuietly);
        List.copyOf(relays).forEach(Relay::close);
        onClose.accept(this);
    }

    @Override
    public String toString() {
        return "the link " + endpoints;
    }
}
