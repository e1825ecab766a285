package io.trivet.server.http;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.connection.BodyLimits;
import io.trivet.server.http.connection.ChunkedBody;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.DepartureMonitor;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.http.connection.TransferMemory;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.message.ErrorAnswers;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.transport.IoThreads;
import io.undertow.io.IoCallback;
import io.undertow.io.Receiver;
import io.undertow.io.Sender;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpContinue;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;
import org.xnio.conduits.StreamSinkConduit;

/**
 * Receives the whole body of a request, with limits for its size, memory and time. Used only on the exchange's I/O
 * thread.
 */
final class BodyReader {
    /** How long a client that did not send its body in time may take to read the answer. */
    private static final Duration FAREWELL = Duration.ofSeconds(1);

    private static final byte[] NOTHING = {};

    private final TransferMemory memory;
    private final LongMessages longMessages;
    private final Duration timeout;

    BodyReader(BodyLimits limits, LongMessages longMessages) {
        this.longMessages = longMessages;
        this.memory = limits.memory();
        this.timeout = limits.timeout();
    }

    /**
     * Calls exactly one of the two callbacks, possibly later; neither if the client disconnects.
     *
     * @param limit of the call
     */
    void receive(
            HttpServerExchange exchange,
            BodyLimit limit,
            Consumer<byte[]> received,
            Consumer<ProblemException> refused) {
        long length = exchange.getRequestContentLength();
        if (length > limit.bytes()) {
            refuse(exchange, ErrorAnswers.tooLarge(limit.detail()), refused);
            return;
        }
        Reception reception = new Reception(exchange, limit, received, refused);
        if (!reception.takeMemory(Math.max(length, 0))) {
            refuse(exchange, tooManyBytes(), refused);
            return;
        }
        ChunkedBody.decode(exchange, reception::malformed);
        if (HttpContinue.requiresContinueResponse(exchange)) {
            HttpContinue.sendContinueResponse(exchange, reception);
        } else {
            reception.start();
        }
    }

    private static ProblemException tooManyBytes() {
        return ErrorAnswers.overloaded("too many bytes of request bodies are under way on this node");
    }

    private void refuse(HttpServerExchange exchange, ProblemException problem, Consumer<ProblemException> refused) {
        discard(exchange);
        refused.accept(problem);
    }

    /**
     * Must be called before an answer is sent that does not wait for the body, of which nothing was read. If its chunks are not valid, no
     * further request is looked for behind them.
     */
    void discard(HttpServerExchange exchange) {
        ChunkedBody.decode(exchange, () -> close(exchange, FAREWELL));
        discardRest(exchange);
    }

    /**
     * Must be called before an answer is sent that does not wait for the rest of the body. Undertow continues to read after the
     * answer, and discards the rest of the body. So a client that is still sending gets the answer and not a reset
     * connection (RFC 9112, 9.6). If the client is not done in time, its connection is closed. A client that waits for
     * "100 Continue" will not send the body at all. Over HTTP/2 the connection sees to that.
     */
    private void discardRest(HttpServerExchange exchange) {
        if (exchange.isRequestComplete() || !(exchange.getConnection() instanceof HttpServerConnection)) {
            return;
        }
        if (HttpContinue.requiresContinueResponse(exchange)) {
            exchange.setPersistent(false);
            return;
        }
        if (!exchange.isPersistent()) {
            closeAfterBody(exchange);
        }
        closeAfter(exchange, timeout);
    }

    /** Closes the connection after some time, unless that is cancelled. */
    private static XnioExecutor.Key close(HttpServerExchange exchange, Duration after) {
        return IoThreads.after(exchange.getIoThread(), after, () -> IoUtils.safeClose(exchange.getConnection()));
    }

    /** Closes the connection unless the exchange is complete before. */
    private static void closeAfter(HttpServerExchange exchange, Duration time) {
        RequestEnd.then(exchange, close(exchange, time)::remove);
    }

    /**
     * Has a connection that is to be closed after this answer closed only once the body has been read. Undertow would close it
     * at once, and the client, whose bytes then meet a closed socket, may lose the answer. So it has to take the connection
     * for one that stays open, except while it writes the headers.
     */
    private static void closeAfterBody(HttpServerExchange exchange) {
        exchange.setPersistent(true);
        exchange.addResponseWrapper((factory, answered) -> {
            answered.getResponseHeaders().put(Headers.CONNECTION, "close");
            answered.setPersistent(false);
            StreamSinkConduit sink = factory.create();
            answered.setPersistent(true);
            return sink;
        });
        exchange.addExchangeCompleteListener((done, next) -> {
            done.setPersistent(false);
            next.proceed();
        });
    }

    private final class Reception implements IoCallback, Receiver.PartialBytesCallback, Receiver.ErrorCallback {
        private final HttpServerExchange exchange;
        private final BodyLimit limit;
        private final Consumer<byte[]> received;
        private final Consumer<ProblemException> refused;
        private XnioExecutor.Key timer = () -> false;
        private TransferMemory.@Nullable Share share;

        /** As the client has said it; negative if it has not. */
        private long length;

        private LongMessages.@Nullable Turn turn;
        private byte[] body = NOTHING;

        /** How much of the body has come. */
        private int size;

        private boolean ended;

        Reception(
                HttpServerExchange exchange,
                BodyLimit limit,
                Consumer<byte[]> received,
                Consumer<ProblemException> refused) {
            this.exchange = exchange;
            this.limit = limit;
            this.received = received;
            this.refused = refused;
            this.length = exchange.getRequestContentLength();
        }

        boolean takeMemory(long bytes) {
            Runnable cutOff = () -> Threads.execute(exchange.getIoThread(), this::slow);
            boolean isGrpc = !(exchange.getConnection() instanceof HttpServerConnection)
                    && EtcdApi.has(exchange.getRequestURI());
            TransferMemory.Share taken = isGrpc ? memory.tryTakeFirmly(bytes, cutOff) : memory.tryTake(bytes, cutOff);
            if (taken == null) {
                return false;
            }
            share = taken;
            exchange.addExchangeCompleteListener((done, next) -> {
                taken.giveBack();
                next.proceed();
            });
            return true;
        }

        void start() {
            exchange.getRequestReceiver().receivePartialBytes(this, this);
            if (!ended) { // usually the body has arrived together with the request
                restartTimer();
                if (!(exchange.getConnection() instanceof HttpServerConnection)) {
                    watchHttp2();
                }
            }
        }

        /** Undertow tells the reader of a body nothing when an HTTP/2 connection ends. */
        private void watchHttp2() {
            DepartureMonitor.watch(exchange, this::left);
            if (!exchange.getConnection().isOpen()) { // while the token was looked up
                left();
            }
        }

        private void left() {
            if (end()) {
                ClientConnection.cutOff(exchange, Connectors.getConduitSinkChannel(exchange));
            }
        }

        private boolean end() {
            timer.remove();
            if (turn != null) {
                turn.end();
            }
            boolean first = !ended;
            ended = true;
            return first;
        }

        /** Takes memory for a body of unknown length as it comes: most are far shorter than they may be. */
        @Override
        public void handle(HttpServerExchange sender, byte[] piece, boolean isLast) {
            if (ended || share == null) {
                return;
            } else if (size + piece.length > limit.bytes()) {
                refuseRest(ErrorAnswers.tooLarge(limit.detail()));
            } else if (!add(piece)
                    || (!isLast && size - piece.length < GrpcMessages.HEADER_BYTES && !reserveMessage())) {
                refuseRest(tooManyBytes());
            } else if (isLast && Objects.requireNonNull(share).settle(size) && end()) {
                received.accept(size == body.length ? body : Arrays.copyOf(body, size));
            } else if (share != null) {
                share.progressed(piece.length);
            }
        }

        /** A message of gRPC begins with its length. Returns false if there is no memory for it, and it cannot wait. */
        private boolean reserveMessage() {
            long bytes =
                    length < 0 && size >= GrpcMessages.HEADER_BYTES ? GrpcMessages.announcedBytes(exchange, body) : -1;
            if (bytes <= size || bytes > limit.bytes() || share == null || !share.settle(0)) {
                return true;
            }
            length = bytes;
            turn = longMessages.pause(exchange, (int) bytes, () -> takeMemory(bytes));
            boolean isAdmitted = turn == null ? takeMemory(bytes) : turn.await(this::restartTimer);
            if (isPaused()) {
                restartTimer();
            }
            return isAdmitted;
        }

        private boolean isPaused() {
            return turn != null && turn.isPaused();
        }

        /** A pause does not count as the client's time. */
        private void restartTimer() {
            timer.remove();
            timer = IoThreads.after(exchange.getIoThread(), isPaused() ? longMessages.timeout() : timeout, this::late);
        }

        /** Returns false if there is no memory for it. */
        private boolean add(byte[] piece) {
            int needed = size + piece.length;
            if (size == 0) {
                body = piece;
                size = needed;
                return hasMemory(needed);
            } else if (needed > body.length) {
                int room = isPaused()
                        ? LongMessages.PAUSED_BYTES
                        : (int) (length >= needed ? length : Math.min(2L * needed, limit.bytes()));
                if (room < needed || !hasMemory(room)) {
                    return false;
                }
                body = Arrays.copyOf(body, room);
            }
            System.arraycopy(piece, 0, body, size, piece.length);
            size = needed;
            return true;
        }

        private boolean hasMemory(int bytes) {
            return bytes <= length || (share != null && share.grow(bytes));
        }

        private void giveBack() {
            if (share != null) {
                share.giveBack();
            }
        }

        private void refuseRest(ProblemException problem) {
            if (end()) {
                giveBack();
                body = NOTHING;
                exchange.getRequestReceiver().pause();
                discardRest(exchange);
                refused.accept(problem);
            }
        }

        @Override
        public void error(HttpServerExchange failed, IOException failure) {
            if (end()) {
                giveBack();
                IoUtils.safeClose(exchange.getConnection());
            }
        }

        private void late() {
            giveUp(isPaused() ? tooManyBytes() : ErrorAnswers.bodyTimeout());
        }

        private void slow() {
            giveUp(ErrorAnswers.overloaded("this node needs the memory of bodies that come slowly"));
        }

        private void malformed() {
            giveUp(ErrorAnswers.badRequest("malformed_request", "the body's chunks are not valid HTTP"));
        }

        /** Answers without the body, of which no more is awaited. */
        private void giveUp(ProblemException problem) {
            if (!end()) {
                return;
            }
            giveBack();
            exchange.setPersistent(false);
            if (exchange.getConnection() instanceof HttpServerConnection) {
                closeAfter(exchange, FAREWELL);
            }
            refused.accept(problem);
        }

        @Override
        public void onComplete(HttpServerExchange continued, Sender sender) {
            start();
        }

        @Override
        public void onException(HttpServerExchange failed, Sender sender, IOException failure) {
            IoUtils.safeClose(exchange.getConnection());
        }
    }
}
