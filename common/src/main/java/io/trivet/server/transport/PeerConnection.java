package io.trivet.server.transport;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.tls.CertificateNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoFuture;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;

/**
 * Sends requests to another member over one connection, which is opened when there is something to send. Thread-safe;
 * nothing blocks. Requests wait for the {@link Handshake}. After it, messages arrive in the order in which they were
 * sent. Responses may arrive in any order.
 */
public final class PeerConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    static final OptionMap SOCKET = OptionMap.builder()
            .set(Options.TCP_NODELAY, true)
            .set(Options.KEEP_ALIVE, true)
            .set(Options.REUSE_ADDRESSES, true)
            .getMap();

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** A node that has just started, on a busy machine, takes more than a second for its first handshake with TLS. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * After this long without a byte of a response the connection is closed. After the network has dropped all packets
     * for some time, TCP retransmits only after about as long again, so a new connection is faster.
     */
    private static final long SILENCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** How long requests fail fast after the wrong node has responded. Each new connection may cost a TLS handshake. */
    private static final Duration WRONG_PEER_PAUSE = Duration.ofMillis(200);

    /** See {@link Handshake#verify}. */
    private static final Duration PROBATION = Duration.ofSeconds(1);

    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(4);
    /** After a stall of this machine, responses need a moment to arrive. A stall can use up one timer, so this is awaited twice. */
    private static final Duration READING = Duration.ofMillis(100);

    private final Scheduler scheduler;
    private final IoThreads threads;
    private final Executor connector;
    private final @Nullable TlsConnections tls;
    private final Handshake.@Nullable Source handshakes;
    private final String host;
    private final int port;
    private final Runnable connected;
    private final AtomicLong calls = new AtomicLong();
    private CompletableFuture<Session> opening;
    private volatile @Nullable Session current;
    private volatile @Nullable Deadline pause;
    private boolean closed;
    private boolean isUsed = true;
    private volatile boolean isPlainReported;

    /**
     * @param threads receive the responses
     * @param connector opens connections, which blocks for seconds, plus the time to resolve the host
     * @param tls null for plaintext
     * @param handshakes null to accept any node
     * @param connected runs on the connector after each new connection
     */
    PeerConnection(
            Scheduler scheduler,
            IoThreads threads,
            Executor connector,
            @Nullable TlsConnections tls,
            Handshake.@Nullable Source handshakes,
            String host,
            int port,
            Runnable connected) {
        this.scheduler = scheduler;
        this.threads = threads;
        this.connector = connector;
        this.tls = tls;
        this.handshakes = handshakes;
        this.host = host;
        this.port = port;
        this.connected = connected;
        this.opening = CompletableFuture.failedFuture(unreachable("it was not asked for"));
    }

    /**
     * Whether there is a connection. Also true during the handshake, so that a caller need not wait for a busy member.
     */
    public boolean isOpen() {
        Session now = current;
        return now != null && now.connection.isOpen();
    }

    /** Whether a request would be sent at once. */
    public boolean isVerified() {
        Session now = current;
        return now != null && now.isVerified();
    }

    /** Whether the peer receives messages about as fast as they are sent; also true without a connection. */
    public boolean keepsUp() {
        Session now = current;
        return now == null || now.connection.keepsUp();
    }

    /**
     * Sends a request.
     *
     * @param deadline is postponed, as far as it allows, while the connection transfers bytes or its thread is busy
     * @param callback receives the response on an I/O thread, perhaps before this method returns. Or it receives, on
     *     any thread, an {@link UnsentException} or {@link NoResponseException}, soon after the deadline at the latest.
     *     It must not block
     */
    public void ask(Message message, Deadline deadline, BiConsumer<@Nullable Message, @Nullable Throwable> callback) {
        Session now = current;
        if (now != null && now.isVerified()) {
            if (now.handshake == null || !now.handshake.isOutdated()) {
                now.ask(message, deadline, callback);
                return;
            }
            now.connection.close();
        }
        inTime(open().thenCompose(opened -> opened.verified), deadline).whenComplete((opened, failure) -> {
            if (failure == null) {
                opened.ask(message, deadline, callback);
            } else {
                callback.accept(null, Threads.unwrap(failure));
            }
        });
    }

    /** Sends a request like {@link #ask(Message, Deadline, BiConsumer)}, with a timeout that starts now. */
    public void ask(Message message, Duration timeout, BiConsumer<@Nullable Message, @Nullable Throwable> callback) {
        ask(message, Deadline.after(timeout, scheduler), callback);
    }

    /** Sends a message that needs no response, if there is a connection. Whether it has arrived is never known. */
    public void sendOneWay(Message message) {
        Session now = current;
        if (now != null && now.isVerified()) {
            try {
                now.connection.send(FrameConnection.NO_CALL, message);
            } catch (IOException e) {
                now.connection.close();
            }
        }
    }

    /** Starts to open a connection unless there is one. */
    public void connect() {
        if (!isOpen()) {
            open();
        }
    }

    /** Completes when there is a connection; fails with an {@link UnsentException}, soon after the timeout at the latest. */
    public CompletableFuture<?> connect(Duration timeout) {
        return isOpen() ? CompletableFuture.completedFuture(null) : inTime(open(), Deadline.after(timeout, scheduler));
    }

    private CompletableFuture<Session> inTime(CompletableFuture<Session> session, Deadline deadline) {
        return deadline.bound(session, () -> unreachable("timed out"));
    }

    /** Checks that the peer is alive; without a response the connection is closed. */
    void keepAlive() {
        Session now = current;
        if (now != null && now.connection.isOpen()) {
            now.ask(Message.HELLO, Deadline.after(KEEP_ALIVE_TIMEOUT, scheduler), (response, failure) -> {});
        }
    }

    /** Closes this permanently if it has been neither open nor used since the last call. Returns whether it did. */
    synchronized boolean closeIfUnused() {
        boolean isActive = isOpen() || !opening.isDone();
        boolean isUnused = !closed && !isUsed && !isActive;
        closed |= isUnused;
        isUsed = isActive;
        return isUnused;
    }

    private synchronized CompletableFuture<Session> open() {
        isUsed = true;
        if (closed) {
            return CompletableFuture.failedFuture(unreachable("the connection is closed"));
        }
        Deadline paused = pause;
        if (opening.isDone() && !isOpen() && (paused == null || paused.hasPassed())) {
            CompletableFuture<Session> begun = new CompletableFuture<>();
            opening = begun;
            try {
                connector.execute(() -> open(begun));
            } catch (RuntimeException | Error e) { // otherwise all requests would wait for this connection for ever
                begun.completeExceptionally(unreachable(e.toString()));
            }
        }
        return opening;
    }

    private void open(CompletableFuture<Session> begun) {
        try {
            Session opened = tls == null ? started(opened()) : encrypted(tls);
            synchronized (this) {
                current = opened;
                if (closed) {
                    opened.connection.close();
                }
            }
            opened.greet();
            begun.complete(opened);
            connected.run();
        } catch (IOException | RuntimeException | Error e) { // otherwise requests would wait for ever
            begun.completeExceptionally(unreachable(e instanceof IOException ? e.getMessage() : e.toString()));
        }
    }

    private Session started(StreamConnection connection) throws IOException {
        Session session = new Session(connection);
        session.connection.start();
        return session;
    }

    /**
     * Opens a TLS connection. If TLS is optional, falls back to plaintext when the peer does not speak it, or either
     * certificate is refused.
     */
    private Session encrypted(TlsConnections with) throws IOException {
        StreamConnection connection = opened();
        try {
            checkCertificate(connection, TlsOpening.await(with, connection, HANDSHAKE_TIMEOUT));
            Session session = started(connection);
            session.awaitAcceptance("it does not accept the certificate of this node");
            isPlainReported = false;
            return session;
        } catch (SocketTimeoutException e) {
            throw e; // it would not respond without TLS either
        } catch (IOException e) {
            if (!with.isOptional()) {
                throw e;
            }
            Session session = started(opened());
            session.awaitAcceptance("it wants TLS, but " + e.getMessage());
            if (!isPlainReported) {
                isPlainReported = true;
                LOG.warn("connects to {} without TLS: {}", this, e.getMessage());
            }
            return session;
        }
    }

    private void checkCertificate(StreamConnection connection, SSLSession session) throws IOException {
        try {
            if (handshakes != null) {
                handshakes.checkCertificate(host, port, CertificateNames.of(session));
            }
        } catch (IOException | RuntimeException e) {
            IoUtils.safeClose(connection);
            throw e;
        }
    }

    /** Resolves the host each time: a container that was restarted may have another address. */
    private StreamConnection opened() throws IOException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new IOException("unknown host");
        }
        try {
            return opened(address);
        } catch (IOException e) {
            String at = address.getAddress().getHostAddress();
            String name = host.indexOf(':') >= 0 || host.equals(at) ? "" : " (" + at + ")";
            throw new IOException(e.getMessage() + name, e);
        }
    }

    private StreamConnection opened(InetSocketAddress address) throws IOException {
        IoFuture<StreamConnection> future = threads.worker().openStreamConnection(address, null, SOCKET);
        if (future.await(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) == IoFuture.Status.WAITING) {
            future.cancel();
            future.addNotifier(IoUtils.closingNotifier(), null); // it may still be opened
            throw new IOException("timed out");
        }
        return future.get();
    }

    private UnsentException unreachable(@Nullable String why) {
        return new UnsentException("cannot connect to " + this + ": " + why);
    }

    /** Closes the connection. The next message opens another. */
    public void disconnect() {
        Session now = current;
        if (now != null) {
            now.connection.close();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        disconnect();
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** The requests and responses on one connection. */
    private final class Session implements FrameConnection.Receiver {
        private final FrameConnection connection;
        private final Map<Long, CompletableFuture<Message>> pending = new ConcurrentHashMap<>();
        private final @Nullable Handshake handshake = handshakes == null ? null : handshakes.to(host, port);

        /** Completes when the handshake has accepted the peer, or fails with an {@link UnsentException}. */
        private final CompletableFuture<Session> verified = new CompletableFuture<>();

        /**
         * When the first request was sent since anything was received, by {@link Scheduler#nanoTime}; 0 if there was none.
         */
        private volatile long askedAt;

        private volatile boolean wasSilent;
        private final AtomicBoolean isChecked = new AtomicBoolean();

        Session(StreamConnection opened) throws IOException {
            connection = FrameConnection.opened(scheduler, threads, opened, this);
        }

        boolean isVerified() {
            return verified.isDone() && !verified.isCompletedExceptionally() && connection.isOpen();
        }

        void greet() {
            Handshake with = handshake;
            if (with == null) {
                verified.complete(this);
                return;
            }
            ask(with.greeting(), Deadline.after(KEEP_ALIVE_TIMEOUT, scheduler), (response, failure) -> {
                if (response == null) {
                    refuse(new UnsentException(
                            String.valueOf(Objects.requireNonNull(failure).getMessage())));
                } else {
                    verify(with, response);
                }
            });
        }

        private void verify(Handshake with, Message response) {
            try {
                if (!with.verify(response)) {
                    if (verified.isDone()) {
                        retire();
                    } else {
                        connection.later(PROBATION, this::greet);
                    }
                }
                verified.complete(this);
            } catch (WrongPeerException | OldPeerException e) {
                pause = verified.isDone() ? null : Deadline.after(WRONG_PEER_PAUSE, scheduler);
                refuse(e);
            } catch (IOException | RuntimeException e) {
                refuse(unreachable(e.getMessage()));
            }
        }

        private void refuse(UnsentException why) {
            connection.close();
            verified.completeExceptionally(why);
        }

        /** Leaves new requests to a new connection. Those in flight still get their responses. */
        private void retire() {
            synchronized (PeerConnection.this) {
                if (current == this) {
                    current = null;
                }
            }
            connection.later(PROBATION, this::closeWhenIdle);
        }

        private void closeWhenIdle() {
            if (pending.isEmpty()) {
                connection.close();
            } else {
                connection.later(PROBATION, this::closeWhenIdle);
            }
        }

        /** Sends a request. The returned future completes with its result, after the callback has run. */
        CompletableFuture<Message> ask(
                Message message, Deadline deadline, BiConsumer<@Nullable Message, @Nullable Throwable> callback) {
            long call = calls.incrementAndGet();
            CompletableFuture<Message> response = new CompletableFuture<>();
            pending.put(call, response);
            CompletableFuture<Message> completed = deadline.limit(
                            response, this::late, task -> connection.later(Duration.ZERO, task), connection::poll)
                    .whenComplete((result, failure) -> {
                        pending.remove(call);
                        if (failure == null) {
                            callback.accept(result, null);
                        } else {
                            callback.accept(null, Threads.unwrap(failure));
                            checkLater(0);
                        }
                    });
            if (askedAt == 0) {
                askedAt = scheduler.nanoTime();
            }
            try {
                connection.send(call, message);
            } catch (IOException e) {
                connection.close();
                response.completeExceptionally(lost());
            }
            return completed;
        }

        private NoResponseException late() {
            return new NoResponseException("no answer came from " + PeerConnection.this + " in time");
        }

        /**
         * Waits for a first response. With TLS 1.3 the peer checks this node's certificate after the handshake; nothing
         * that matters may be sent before, or it would not be known whether it arrived.
         */
        void awaitAcceptance(String refusal) throws IOException {
            Deadline deadline = Deadline.after(HANDSHAKE_TIMEOUT, scheduler);
            try {
                ask(Message.HELLO, deadline, (response, failure) -> {}).join();
            } catch (CompletionException e) {
                boolean isSilent = connection.isOpen();
                connection.close();
                throw isSilent ? new SocketTimeoutException("timed out") : new IOException(refusal, e);
            }
        }

        private void checkLater(long nanos) {
            if (isChecked.compareAndSet(false, true)) {
                connection.later(READING.plusNanos(nanos), () -> connection.later(READING, this::closeIfSilent));
            }
        }

        /**
         * Closes a silent connection, or checks again later if it is too early to tell. Otherwise the next request
         * would discover the failure, and its outcome would be unknown.
         */
        private void closeIfSilent() {
            isChecked.set(false);
            if (!connection.isOpen()) {
                return;
            }
            connection.poll();
            long since = askedAt;
            long left = SILENCE_NANOS - Math.min(scheduler.nanoTime() - since, connection.silentNanos());
            if (since != 0 && left >= 0) {
                checkLater(left);
            } else if (since != 0) {
                wasSilent = true;
                connection.close();
            }
        }

        private NoResponseException lost() {
            if (wasSilent) { // it may be frozen
                return late();
            }
            return new NoResponseException(
                    connection.hasReceived()
                            ? "the connection to " + PeerConnection.this + " was lost"
                            : "what listens at " + PeerConnection.this + " does not answer like a Trivet node");
        }

        @Override
        public void received(long call, Message message) {
            askedAt = 0;
            CompletableFuture<Message> response = pending.get(call);
            if (response != null) {
                response.complete(message);
            }
        }

        @Override
        public void closed() {
            pending.values().forEach(response -> response.completeExceptionally(lost()));
        }
    }
}
