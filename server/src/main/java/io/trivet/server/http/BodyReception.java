package io.trivet.server.http;

import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.RequestMemory;
import io.trivet.server.flow.Transfers;
import io.trivet.server.http.connection.ChunkedBody;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.Http2Requests;
import io.trivet.server.http.connection.TurnBudget;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.transport.IoThreads;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.io.IoCallback;
import io.undertow.io.Sender;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpContinue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSourceChannel;

/**
 * One body on its way into memory. While it waits for its reservation, it is not read over HTTP/1, and its window stays closed over
 * HTTP/2. Used only on the exchange's I/O thread.
 */
final class BodyReception implements IoCallback {
    private static final byte[] NOTHING = {};

    private enum State {
        /** The length is unknown, and the body grows in the buffers. */
        GROWING,
        /** The body is in the queue for a reservation. */
        WAITING,
        RESERVED,
        /** The client was quiet, so the body has given its reservation up. It queues again once more arrives. */
        PAUSED,
        ENDED
    }

    private final HttpServerExchange exchange;
    private final BodyLimit limit;
    private final UnreadBodies unread;
    private final Consumer<byte[]> received;
    private final Consumer<ProblemException> refused;
    private final RequestMemory memory;
    private final @Nullable Http2Requests http2;
    private final Transfers.Transfer transfer;

    /** Null until the body is read. */
    private @Nullable StreamSourceChannel source;

    private byte[] body = NOTHING;

    /** The number of bytes received so far. */
    private int size;

    private State state = State.GROWING;

    /** The length that is, or was last, reserved or awaited. */
    private long expected;

    /** How many bytes of the body may arrive beyond its initial window. */
    private int allowed;

    /** A body gives up its reservation only once. */
    private boolean mayPause = true;

    /**
     * While other requests wait, the window at first opens only up to this offset, so that the reservation of a
     * client that has gone can be taken back.
     */
    private long probeEnd;

    private XnioExecutor.@Nullable Key quietTimer;

    /** Numbers the waits, so that the completion of an abandoned one is ignored. */
    private int waits;

    /** Whether the last byte has arrived, which can happen in any state. */
    private boolean isWhole;

    BodyReception(
            HttpServerExchange exchange,
            BodyLimit limit,
            UnreadBodies unread,
            Consumer<byte[]> received,
            Consumer<ProblemException> refused) {
        this.exchange = exchange;
        this.limit = limit;
        this.unread = unread;
        this.received = received;
        this.refused = refused;
        this.isWhole = exchange.isRequestComplete();
        this.memory = Flow.memory(exchange);
        this.http2 = Http2Requests.of(exchange);
        this.transfer = Flow.transfers(exchange).new Transfer(true, memory) {
            @Override
            protected void abort(Transfers.Reason reason) {
                giveUp(
                        switch (reason) {
                            case LATE -> ErrorResponses.bodyTimeout();
                            case STALLED ->
                                ErrorResponses.overloaded("this node needs the memory of bodies that come slowly");
                        });
            }
        };
    }

    static ProblemException noMemory() {
        return ErrorResponses.overloaded("too many bytes of request bodies are under way on this node");
    }

    void start() {
        long length = isWhole ? 0 : exchange.getRequestContentLength();
        if (isWhole || (length >= 0 && !GrpcMessages.isGrpc(exchange))) { // a gRPC message may be compressed
            reserve(length);
        }
        proceed();
    }

    /** Reads and reserves as far as is possible without waiting. */
    private void proceed() {
        if (!isWhole && isReadable()) {
            if (source != null) {
                read(source);
            } else if (HttpContinue.requiresContinueResponse(exchange)) {
                HttpContinue.sendContinueResponse(exchange, this);
                return;
            } else {
                read(open());
            }
        }
        reserveIfDue();
        if (state == State.ENDED) {
            return;
        } else if (isWhole && state == State.RESERVED) {
            end();
            memory.settle(decodedLength());
            received.accept(size == body.length ? body : Arrays.copyOf(body, size));
        } else if (!memory.buffer(body.length, isUnreserved() ? 0 : expected)) {
            refuseRest(noMemory());
        } else {
            await();
        }
    }

    /** What is in flight over HTTP/2 must always be read, or it would block the other streams. */
    private boolean isReadable() {
        return state != State.ENDED && (state != State.WAITING || http2 != null);
    }

    /** Whether the body is in the buffers, and not in the queue. */
    private boolean isUnreserved() {
        return state == State.GROWING || state == State.PAUSED;
    }

    private StreamSourceChannel open() {
        ChunkedBody.decode(exchange, this::malformed);
        StreamSourceChannel opened = exchange.getRequestChannel();
        opened.getReadSetter().set(readable -> proceed());
        source = opened;
        return opened;
    }

    private long decodedLength() {
        return Math.min(GrpcMessages.decodedLength(exchange, body, size), limit.bytes());
    }

    /**
     * A body of unknown length grows in the buffers while they have room, and then reserves its maximum size at
     * once. Bodies that each held a part of the pool could deadlock.
     */
    private void reserveIfDue() {
        if (isWhole && (isUnreserved() || (state == State.WAITING && decodedLength() < expected))) {
            enter(State.GROWING);
            memory.drop();
            reserve(decodedLength());
        } else if (isUnreserved()
                && size - allowed
                        >= (http2 == null ? FlowLimits.STREAM_WINDOW_BYTES : FlowLimits.NARROW_WINDOW_BYTES)) {
            int more = Math.max(size, FlowLimits.STREAM_WINDOW_BYTES);
            if (state == State.PAUSED) {
                reserve(expected);
            } else if (memory.tryBufferMore(bufferBytes(allowed + more))) {
                allow(allowed + more);
            } else {
                reserve(limit.bytes());
            }
        }
    }

    /** The most that can arrive without a reservation: the allowed bytes, the initial window, and one more read. */
    private int bufferBytes(int allowedBytes) {
        return (int) Math.min(padded(allowedBytes) + 2L * FlowLimits.STREAM_WINDOW_BYTES, limit.bytes());
    }

    private void reserve(long length) {
        expected = length;
        if (memory.tryReserve(length)) {
            enter(State.RESERVED);
            return;
        }
        enter(State.WAITING);
        int wait = ++waits;
        memory.reserve(length).thenAcceptAsync(isGranted -> waitEnded(wait, isGranted), exchange.getIoThread());
    }

    private void waitEnded(int wait, boolean isGranted) {
        if (wait != waits || state != State.WAITING) {
            return;
        } else if (isGranted) {
            probeEnd = mayPause && memory.holdsUpOthers() ? size + FlowLimits.STREAM_WINDOW_BYTES : 0;
            enter(State.RESERVED);
            proceed();
        } else if (Flow.of(exchange).hasLeft()) {
            left();
        } else {
            refuseRest(noMemory());
        }
    }

    private void enter(State next) {
        boolean isWaiting = next == State.WAITING;
        if (isWaiting != (state == State.WAITING)) {
            RequestLoad.beginPhase(exchange, isWaiting ? Wait.MEMORY : Wait.CLIENT);
            if (http2 != null && expected > FlowLimits.NARROW_WINDOW_BYTES) {
                http2.countWaitingBodies(isWaiting ? 1 : -1);
            }
        }
        state = next;
    }

    private void read(StreamSourceChannel from) {
        try (PooledByteBuffer pooled =
                exchange.getConnection().getByteBufferPool().allocate()) {
            ByteBuffer piece = pooled.getBuffer();
            for (int count = 1; count > 0 && isReadable(); ) {
                count = http2 == null ? from.read(piece.clear()) : http2.readWithinWindow(from, piece.clear());
                isWhole = count < 0;
                if (count > 0) {
                    transfer.moved(count);
                    add(piece.flip());
                }
            }
        } catch (IOException e) {
            left();
        }
    }

    private void add(ByteBuffer piece) {
        int needed = size + piece.remaining();
        if (needed > (isUnreserved() ? limit.bytes() : expected)) {
            refuseRest(ErrorResponses.tooLarge(limit.detail()));
            return;
        } else if (needed > body.length) {
            body = Arrays.copyOf(body, capacityFor(needed));
        }
        piece.get(body, size, needed - size);
        size = needed;
        long announced = state == State.GROWING ? GrpcMessages.announcedLength(exchange, body, size) : -1;
        if (announced >= size && announced <= limit.bytes()) {
            reserve(announced);
        } else if (isUnreserved() && size - allowed > FlowLimits.STREAM_WINDOW_BYTES) {
            reserveIfDue();
        }
    }

    /** The new capacity of the array. Most bodies of unknown length are far below their limit. */
    private int capacityFor(int needed) {
        if (state == State.RESERVED && expected < limit.bytes()) {
            return (int) expected;
        } else if (state != State.RESERVED && allowed > 0) {
            return Math.max(needed, bufferBytes(allowed));
        }
        long max = needed <= FlowLimits.STREAM_WINDOW_BYTES ? FlowLimits.STREAM_WINDOW_BYTES : limit.bytes();
        return size == 0 ? needed : (int) Math.min(2L * needed, max);
    }

    /**
     * Waits for the client, or for the reservation. Waiting for the reservation does not count toward the client's
     * timeout.
     */
    private void await() {
        if (state == State.WAITING) {
            transfer.close();
        } else {
            transfer.open();
        }
        if (state == State.RESERVED) {
            if (size < expected) {
                allow(size < probeEnd ? Math.min(probeEnd, expected) : expected);
            }
            watchForQuiet();
        }
        if (source != null && !isReadable()) {
            source.suspendReads();
        } else if (source != null && !isWhole && !source.isReadResumed()) {
            source.resumeReads();
            if (http2 != null) { // Undertow does not notify the reader of a body when the connection closes
                Flow.of(exchange).departure().thenRun(this::left);
            }
        }
    }

    private void allow(long bytes) {
        if (bytes > allowed) {
            openWindow(bytes - allowed);
            allowed = (int) bytes;
        }
    }

    /**
     * Gives up a large reservation if the client sends nothing for a moment. Otherwise each client that has gone
     * would hold memory for its whole body until it counts as stalled, one after the other.
     */
    private void watchForQuiet() {
        if (quietTimer != null || !mayPause || expected <= FlowLimits.SMALL_BYTES) {
            return;
        }
        int before = size;
        // after a poll, as this thread may have been too busy to read
        quietTimer = IoThreads.after(
                exchange.getIoThread(),
                FlowLimits.KEEP_PART,
                () -> TurnBudget.afterPoll(() -> giveWayIfStillAt(before)));
    }

    private void giveWayIfStillAt(int before) {
        quietTimer = null;
        int inTransit = http2 == null ? size : allowed;
        if (state != State.RESERVED) {
            return;
        } else if (size == before && memory.tryGiveWay(bufferBytes(Math.max(size, inTransit)))) {
            enter(State.PAUSED);
            mayPause = false;
            allowed = inTransit;
            body = Arrays.copyOf(body, size);
        } else {
            watchForQuiet();
        }
    }

    /** Adds an eighth to an HTTP/2 window, for the padding of frames. */
    private long padded(long bytes) {
        return http2 == null ? bytes : bytes + bytes / 8;
    }

    /** Lets the client send this many more bytes. */
    private void openWindow(long bytes) {
        if (http2 != null && bytes > 0) {
            http2.openWindow(exchange, (int) padded(bytes));
        }
    }

    /** Ends the reception. Returns false if it has ended already. */
    private boolean end() {
        if (quietTimer != null) {
            quietTimer.remove();
        }
        transfer.close();
        boolean isFirst = state != State.ENDED;
        enter(State.ENDED);
        return isFirst;
    }

    /** Ends the reception without a body, and frees its memory. Returns false if it has ended already. */
    private boolean drop() {
        if (!end()) {
            return false;
        }
        body = NOTHING;
        memory.drop();
        if (source != null) {
            source.suspendReads();
        }
        return true;
    }

    private void left() {
        if (drop()) {
            ClientConnection.abortResponse(exchange, null);
        }
    }

    private void refuseRest(ProblemException problem) {
        if (drop()) {
            if (source == null) {
                unread.discard(exchange);
            } else {
                unread.discardRest(exchange);
            }
            openWindow(isWhole ? 0 : size);
            refused.accept(problem);
        }
    }

    private void malformed() {
        giveUp(ErrorResponses.badRequest("malformed_request", "the body's chunks are not valid HTTP"));
    }

    /** Responds with a problem, without waiting for the rest of the body. */
    private void giveUp(ProblemException problem) {
        if (drop()) {
            exchange.setPersistent(false);
            if (http2 == null) {
                unread.closeSoon(exchange);
            }
            refused.accept(problem);
        }
    }

    /** Called when "100 Continue" has been sent. */
    @Override
    public void onComplete(HttpServerExchange continued, Sender sender) {
        if (state != State.ENDED && source == null) {
            open();
            proceed();
        }
    }

    @Override
    public void onException(HttpServerExchange failed, Sender sender, IOException failure) {
        left();
    }
}
