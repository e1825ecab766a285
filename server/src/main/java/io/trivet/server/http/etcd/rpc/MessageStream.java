package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.flow.Transfers;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.LastingResponses;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.response.MessageSender;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.http.response.Sender;
import io.trivet.server.http.websocket.WebSocketSender;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSourceChannel;

/**
 * Carries the messages of a {@link StreamedCall}, without a thread of its own. What the client sends is read at once,
 * as unread data would block the connection's other calls. Runs on the connection's I/O thread, except for
 * {@link #wake}, {@link #execute} and {@link #end}, which any thread may call.
 */
public final class MessageStream<Q extends Message> implements Sender.Source {
    private static final Logger LOG = LoggerFactory.getLogger(MessageStream.class);

    private static final int READ_BYTES = 16 << 10;

    /** How long a client may take to read the end of a call when the node stops. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final HttpServerExchange exchange;
    private final StreamFormat<Q> format;
    private final Transfers.UnfinishedMessage unfinished;
    private final Sender sender;
    private final StreamedCall<Q> call;

    private @Nullable GrpcStatus status;
    private boolean isWithinMessage;
    private boolean hasEnded;
    private boolean isClosed;

    private MessageStream(
            HttpServerExchange exchange,
            Request request,
            StreamFormat<Q> format,
            Starter<Q> starter,
            Function<MessageStream<Q>, Sender> sender) {
        this.exchange = exchange;
        this.format = format;
        this.unfinished = Flow.transfers(exchange).new UnfinishedMessage() {
            @Override
            protected void abort(Transfers.Reason reason) {
                refuse(reason);
            }
        };
        this.sender = sender.apply(this);
        this.call = starter.call().apply(request, this);
    }

    /**
     * Builds the responses that start the calls of a method.
     *
     * @param call creates a call; may use the stream later
     */
    record Starter<Q extends Message>(
            ResponseLimits limits, BiFunction<Request, MessageStream<Q>, StreamedCall<Q>> call) {

        /** Starts a gRPC call, whose messages are read as they arrive. */
        Response overGrpc(Request request, StreamFormat<Q> format) {
            return response(200, GrpcMessages.MEDIA_TYPE, exchange -> {
                MessageStream<Q> stream = inBody(exchange, request, format);
                StreamSourceChannel source = exchange.getRequestChannel();
                stream.start();
                stream.execute(() -> stream.listen(source));
            });
        }

        /** Starts a gateway call, whose request body holds all of the client's messages. */
        Response inJson(Request request, Q prototype) {
            return response(200, Json.MEDIA_TYPE, exchange -> {
                MessageStream<Q> stream = inBody(exchange, request, GatewayStreamFormat.inBody(prototype, exchange));
                stream.start();
                stream.execute(() -> stream.receiveAll(request.body()));
            });
        }

        /** @param maxBytes the maximum size of a client's message */
        Response overWebSocket(Request request, StreamFormat<Q> format, int maxBytes) {
            return response(101, null, exchange -> {
                Function<MessageStream<Q>, Sender> sender =
                        stream -> new WebSocketSender(exchange, limits, stream, maxBytes, stream::receive);
                new MessageStream<>(exchange, request, format, this, sender).start();
            });
        }

        private MessageStream<Q> inBody(HttpServerExchange exchange, Request request, StreamFormat<Q> format) {
            return new MessageStream<>(
                    exchange, request, format, this, stream -> new MessageSender(exchange, limits, stream));
        }

        private static Response response(int status, @Nullable String mediaType, Consumer<HttpServerExchange> start) {
            return new Response(status, Map.of(), mediaType, new Body.Pushed(start));
        }
    }

    private void start() {
        CallMetrics.cancelled(exchange);
        LastingResponses.add(exchange, this::stop);
        sender.start();
    }

    /** Runs a task on the call's thread. If it throws, the call fails with that error. */
    public void execute(Runnable task) {
        Threads.execute(exchange.getIoThread(), () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                end(EtcdErrors.status(e, true));
            }
        });
    }

    /** The sender, which has the memory for messages. */
    public Sender sender() {
        return sender;
    }

    /** The encoded size, in this stream, of an element of a message's last field. May be called on any thread. */
    public int elementBytes(Message element) {
        return format.elementBytes(element);
    }

    /** Signals that there is something to send. */
    public void wake() {
        sender.wake();
    }

    /** Closes the call with a status, after the message that is being sent. */
    public void end(GrpcStatus with) {
        execute(() -> {
            if (status == null) {
                status = with;
            }
            wake();
        });
    }

    /** Closes the call because the node is stopping, and aborts it after a moment if the client reads nothing. */
    private void stop() {
        end(EtcdErrors.STOPPED);
        sender.abortAfter(STOP_TIMEOUT);
    }

    /** Runs a task on the call's thread after some time, unless it is cancelled. */
    public XnioExecutor.Key after(Duration time, Runnable task) {
        return IoThreads.after(exchange.getIoThread(), time, task);
    }

    private void receiveAll(byte[] body) {
        format.decode(ByteBuffer.wrap(body), call::received);
        call.halfClosed();
    }

    private void listen(StreamSourceChannel source) {
        source.getReadSetter().set(this::read);
        source.resumeReads();
        read(source);
    }

    private void read(StreamSourceChannel from) {
        ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
        try {
            while (!isClosed) {
                int count = from.read(buffer.clear());
                if (count < 0) {
                    from.suspendReads();
                    call.halfClosed();
                    return;
                } else if (count == 0) {
                    return;
                } else if (status == null) {
                    decode(buffer.flip());
                }
            }
        } catch (IOException e) {
            LOG.debug("a client has left", e);
            sender.abort();
        } catch (RuntimeException e) {
            if (status == null) { // at once, as the next bytes may not begin a message
                status = EtcdErrors.status(e, true);
            }
            wake();
        }
    }

    private void decode(ByteBuffer received) {
        unfinished.moved(received.remaining());
        format.decode(received, message -> {
            unfinished.finished();
            call.received(message);
        });
        if (format.unfinishedBytes() >= 0 && !unfinished.holds(format.unfinishedBytes())) {
            refuse(Transfers.Reason.STALLED);
        }
    }

    /** Fails the call because of an unfinished message. The status is set at once, so that nothing more is decoded. */
    private void refuse(Transfers.Reason why) {
        unfinished.finished();
        format.discard();
        if (status == null) {
            ProblemException problem = switch (why) {
                case LATE -> ErrorResponses.bodyTimeout();
                case STALLED -> ErrorResponses.overloaded("too many bytes of messages are under way on this node");
            };
            status = EtcdErrors.status(problem, true);
        }
        wake();
    }

    /** Handles a WebSocket message. */
    private void receive(ByteBuffer message) {
        try {
            if (status == null && !isClosed) {
                format.decode(message, call::received);
            }
        } catch (RuntimeException e) {
            end(EtcdErrors.status(e, true));
        }
    }

    /** The next message of the call, or its end. */
    @Override
    public byte @Nullable [] next() {
        Message next = status == null ? call.next() : null;
        if (next != null) {
            boolean isFirst = !isWithinMessage;
            isWithinMessage = call.rest() > 0;
            return format.encode(next, isFirst, call.rest());
        } else if (status == null) {
            return null;
        } else if (isWithinMessage) {
            throw status.exception(); // the sender aborts the call, so no client mistakes a part for the whole
        }
        hasEnded = true;
        CallMetrics.endsWith(exchange, status);
        return format.end(exchange, status);
    }

    @Override
    public boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public void closed() {
        isClosed = true;
        unfinished.finished();
        call.closed();
    }
}
