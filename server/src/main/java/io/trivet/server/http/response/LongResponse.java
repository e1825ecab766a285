package io.trivet.server.http.response;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.flow.Transfers;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.message.Body;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.XnioExecutor;
import org.xnio.XnioIoThread;

/**
 * Sends a response part by part, so that it needs the memory of one part, however long it is. If the client reads
 * nothing for a moment, the part is dropped, and produced again once the client resumes reading. Parts are produced by
 * an executor; everything else runs on the connection's I/O thread.
 */
final class LongResponse implements ResponseWriter.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LongResponse.class);

    private final HttpServerExchange exchange;
    private final XnioIoThread thread;
    private final Body.InParts body;
    private final Transfers connection;
    private final ResponseWriter writer;

    /** Set while the next part waits for memory. */
    private Pool.@Nullable Reservation reservation;

    private XnioExecutor.@Nullable Key timer;

    /** The length and position of the part that was dropped; null if none was. */
    private @Nullable DroppedPart dropped;

    /**
     * The expected size of the next part. A part ends with a whole record, so the previous one is the best estimate.
     */
    private int expectedBytes = FlowLimits.PART_BYTES;

    private boolean isMaking;
    private boolean isClosed;

    private record DroppedPart(int length, int taken) {}

    private LongResponse(HttpServerExchange exchange, Body.InParts body, ResponseLimits limits) {
        this.exchange = exchange;
        this.thread = exchange.getIoThread();
        this.body = body;
        this.connection = Flow.transfers(exchange);
        this.writer = new ResponseWriter(exchange, limits, FlowLimits.MIN_RATE, this);
    }

    /** Starts to send a response. May be called on any thread. */
    static void send(HttpServerExchange exchange, Body.InParts body, ResponseLimits limits) {
        Threads.execute(exchange.getIoThread(), () -> {
            if (exchange.isResponseComplete()) { // the connection is closed
                body.executor().execute(body.parts()::close);
            } else {
                new LongResponse(exchange, body, limits).begin();
            }
        });
    }

    private void begin() {
        RequestEnd.then(exchange, () -> Threads.execute(thread, this::close));
        next();
    }

    @Override
    public void onWritable() {
        writer.pause();
        if (!isMaking) {
            next();
        }
    }

    private void next() {
        release();
        if (isClosed) {
            closeParts();
        } else {
            isMaking = true;
            RequestLoad.beginPhase(exchange, Wait.MEMORY);
            long bytes = Flow.responseBytes(exchange, expectedBytes);
            reservation = connection.responses().tryReserve(bytes);
            if (reservation != null) {
                granted(reservation);
            } else {
                reservation = connection.reserveResponse(bytes, this::granted);
            }
        }
    }

    private void granted(Pool.Reservation taken) {
        if (taken.equals(reservation)) {
            reservation = null;
            RequestLoad.beginPhase(exchange, Wait.STORE);
            body.executor().execute(() -> make(taken));
        }
    }

    /** Produces the next part. Runs on the executor, so only a few parts at a time can exceed their reservation. */
    private void make(Pool.Reservation taken) {
        if (!taken.isCovered()) {
            taken.close();
            Threads.execute(thread, this::next);
            return;
        }
        try {
            byte[] next = body.parts().next();
            Flow.memory(exchange).countCopies(body.parts().positionBytes());
            taken.resize(Flow.responseBytes(exchange, next == null ? 0 : next.length));
            Threads.execute(thread, () -> made(next, taken));
        } catch (RuntimeException | Error e) {
            taken.close();
            Threads.execute(thread, () -> failed(e));
        }
    }

    private void made(byte @Nullable [] next, Pool.Reservation taken) {
        isMaking = false;
        RequestLoad.beginPhase(exchange, Wait.CLIENT);
        if (isClosed) {
            taken.close();
            closeParts();
            return;
        }
        writer.adopt(taken);
        if (next == null) {
            writer.end();
        } else if (next.length == 0) {
            onWritable();
        } else {
            expectedBytes = next.length;
            write(next);
        }
    }

    private void write(byte[] next) {
        ByteBuffer part = ByteBuffer.wrap(next);
        if (dropped != null) {
            if (dropped.length() != next.length) { // the node has installed a snapshot, whose pages end elsewhere
                failed(new IllegalStateException("a part could not be made again"));
                return;
            }
            part.position(dropped.taken());
            dropped = null;
        }
        if (writer.write(part)) {
            onWritable();
        } else {
            dropIfUnread(writer.remaining());
        }
    }

    /**
     * Drops a part if its client reads nothing of it for a while. The writer then has nothing left, and asks for more
     * once it can write.
     */
    private void dropIfUnread(int remaining) {
        timer = IoThreads.after(thread, FlowLimits.KEEP_PART, () -> {
            if (writer.remaining() < remaining) {
                dropIfUnread(writer.remaining());
            } else if (body.parts().rewind()) {
                dropped = new DroppedPart(expectedBytes, expectedBytes - remaining);
                writer.dropPart();
                release();
            }
        });
    }

    private void failed(Throwable failure) {
        isMaking = false;
        closeParts();
        if (failure instanceof FailureException) {
            LOG.info("the response to {} ended early: {}", exchange.getRequestPath(), failure.getMessage());
        } else {
            LOG.error("the response to {} was aborted: {}", exchange.getRequestPath(), failure.getMessage(), failure);
        }
        writer.abort();
    }

    private void close() {
        isClosed = true;
        writer.close();
        isMaking &= reservation == null;
        release();
        if (!isMaking) {
            closeParts();
        }
    }

    private void release() {
        if (timer != null) {
            timer.remove();
            timer = null;
        }
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
    }

    private void closeParts() {
        body.executor().execute(body.parts()::close);
    }
}
