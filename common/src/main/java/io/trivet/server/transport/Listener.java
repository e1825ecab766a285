package io.trivet.server.transport;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.tls.CertificateNames;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.channels.AcceptingChannel;

/** Receives other members' requests. */
public final class Listener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    /** A connection that is silent for this long is closed. Members send something every ten seconds. */
    private static final long MAX_SILENT_NANOS = Duration.ofSeconds(60).toNanos();

    /** Handles the requests on one connection. */
    @FunctionalInterface
    public interface Handler {
        /** The connection has TLS, and a peer with this certificate. Called before the first message, on an I/O thread. */
        default void encrypted(String host, CertificateNames peer) {}

        /** A part of a message has arrived. Called on an I/O thread. */
        default void receiving() {}

        /**
         * Handles a message on an I/O thread, which must not be blocked.
         *
         * @param response sends the response, from any thread and without blocking; call it at most once
         */
        void received(Message message, Consumer<Message> response);

        /**
         * Whether the peer meant to reach another node. Checked after each message; if true, the connection is closed.
         */
        default boolean isMisdirected() {
            return false;
        }

        /** The connection is closed. Called once, on any thread, perhaps while a message is being handled. */
        default void closed() {}
    }

    private static final Duration HANDSHAKE = Duration.ofSeconds(10);

    /** The accept backlog. A member that finds it full connects a second later, which exceeds its connect timeout. */
    private static final int BACKLOG = 1000;

    private static final int MAX_REFUSALS = 1000;

    private final Scheduler scheduler;
    private final IoThreads threads;
    private final Supplier<Handler> handlers;
    private final @Nullable TlsConnections tls;
    private final Set<InboundSession> sessions = ConcurrentHashMap.newKeySet();
    /**
     * The refusals logged since a member was last accepted. Each is logged once, as a refused member keeps retrying.
     */
    private final Set<String> refusals = ConcurrentHashMap.newKeySet();

    private final UnidentifiedConnections strangers;
    private final AcceptingChannel<StreamConnection> channel;

    private Listener(
            Scheduler scheduler,
            IoThreads threads,
            InetSocketAddress address,
            @Nullable TlsConnections tls,
            Supplier<Handler> handlers)
            throws IOException {
        this.scheduler = scheduler;
        this.threads = threads;
        this.handlers = handlers;
        this.tls = tls;
        int connections = OpenFiles.ofProcess().forMembers();
        this.strangers = new UnidentifiedConnections(connections / 2);
        OptionMap socket = OptionMap.builder()
                .addAll(PeerConnection.SOCKET)
                .set(Options.BACKLOG, BACKLOG)
                .set(Options.CONNECTION_HIGH_WATER, connections)
                .set(Options.CONNECTION_LOW_WATER, connections)
                .getMap();
        this.channel = threads.listen(address, socket, this::accepted);
    }

    /**
     * Starts to listen.
     *
     * @param tls null for plaintext
     * @param handlers creates a handler for each connection
     * @throws IOException when the address is not available
     */
    public static Listener start(
            Scheduler scheduler,
            IoThreads threads,
            String host,
            int port,
            @Nullable TlsConnections tls,
            Supplier<Handler> handlers)
            throws IOException {
        Listener listener = new Listener(scheduler, threads, new InetSocketAddress(host, port), tls, handlers);
        listener.channel.resumeAccepts();
        return listener;
    }

    private void accepted(StreamConnection accepted) {
        strangers.add(accepted);
        if (tls == null) {
            opened(accepted, handlers.get());
        } else {
            tls.accept(accepted, HANDSHAKE, bytes -> {}, new Accepted(tls.isOptional()));
        }
    }

    private final class Accepted implements TlsHandshake.Outcome {
        private final boolean isOptional;

        Accepted(boolean isOptional) {
            this.isOptional = isOptional;
        }

        @Override
        public void encrypted(StreamConnection connection, SSLSession session) {
            try {
                CertificateNames peer = CertificateNames.of(session);
                Handler handler = handlers.get();
                handler.encrypted(host(connection), peer);
                refusals.clear();
                opened(connection, handler);
            } catch (IOException e) {
                IoUtils.safeClose(connection);
                failed(connection, e);
            }
        }

        @Override
        public void plain(StreamConnection connection) {
            if (isOptional) {
                opened(connection, handlers.get());
            } else {
                IoUtils.safeClose(connection);
                failed(connection, new IOException("it does not use TLS"));
            }
        }

        @Override
        public void failed(StreamConnection connection, IOException reason) {
            if (!(reason instanceof EOFException)) {
                String line = "refused a connection of " + host(connection) + ": " + reason.getMessage();
                if (refusals.size() < MAX_REFUSALS && refusals.add(line)) {
                    LOG.warn(line);
                }
            }
        }
    }

    private static String host(StreamConnection connection) {
        return connection.getPeerAddress(InetSocketAddress.class).getAddress().getHostAddress();
    }

    private void opened(StreamConnection accepted, Handler handler) {
        InboundSession session = new InboundSession(accepted, handler);
        sessions.add(session);
        session.connection.start();
        if (!channel.isOpen()) { // the listener was closed in the meantime
            session.connection.close();
        }
    }

    /** Closes the connections of members that vanished without closing them. Must be called periodically. */
    public void closeSilent() {
        for (InboundSession session : sessions) {
            if (session.connection.silentNanos() > MAX_SILENT_NANOS) {
                session.connection.close();
            }
        }
    }

    /** Closes the listener and its connections. Requests in flight get no response. */
    @Override
    public void close() {
        IoUtils.safeClose(channel);
        sessions.forEach(session -> session.connection.close());
    }

    /** A connection that another member has opened. */
    private final class InboundSession implements FrameConnection.Receiver {
        private final Handler handler;
        private final StreamConnection accepted;
        private final FrameConnection connection;

        InboundSession(StreamConnection accepted, Handler handler) {
            this.handler = handler;
            this.accepted = accepted;
            connection = FrameConnection.accepted(scheduler, threads, accepted, this);
        }

        @Override
        public void identified() {
            strangers.remove(accepted);
        }

        @Override
        public void receiving() {
            handler.receiving();
        }

        @Override
        public void received(long call, Message message) {
            if (message.type() == Message.HELLO.type()) {
                respond(call, message);
            } else if (call == FrameConnection.NO_CALL) {
                handler.received(message, response -> {});
            } else {
                handler.received(message, response -> respond(call, response));
            }
            if (handler.isMisdirected()) {
                connection.close();
            }
        }

        private void respond(long call, Message message) {
            try {
                connection.send(call, message);
            } catch (IOException e) {
                connection.close();
            }
        }

        @Override
        public void closed() {
            sessions.remove(this);
            handler.closed();
        }
    }
}
