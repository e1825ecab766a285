package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.LastingAnswers;
import io.trivet.server.http.connection.TransferMemory;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorAnswers;
import io.trivet.server.http.message.ErrorFormat;
import io.trivet.server.http.message.Response;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpAttachments;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends answers, on any thread, once for each exchange. */
public final class Responder {
    /** Smaller answers are not counted, as the limit of connections bounds them. */
    private static final int SMALL_BYTES = 4096;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final AnswerLimits limits;
    private final AnswerLimits partLimits;
    private final LastingAnswers lasting;

    /**
     * @param limits of answers that are in memory as a whole
     * @param partLimits of long answers, of which one part is in memory, and there is always more to send
     */
    public Responder(AnswerLimits limits, AnswerLimits partLimits, LastingAnswers lasting) {
        this.limits = limits;
        this.partLimits = partLimits;
        this.lasting = lasting;
    }

    /** Lets the answer to a request be held back until the node stops. */
    public void mayHold(HttpServerExchange exchange) {
        lasting.attachTo(exchange);
    }

    /**
     * Starts to send an answer. Does not block.
     *
     * @param write whether the request may have changed data
     * @param errors tells the client that there is no memory for the answer
     */
    public void send(HttpServerExchange exchange, Response response, boolean write, ErrorFormat errors) {
        int bytes = bytesInMemory(response.body());
        if (bytes > SMALL_BYTES) {
            Runnable cutOff = () -> {
                if (!exchange.isComplete()) { // the connection may serve the next request by now
                    ClientConnection.cutOff(exchange, Connectors.getConduitSinkChannel(exchange));
                }
            };
            TransferMemory.Share share =
                    limits.unread().tryTake(bytes, () -> Threads.execute(exchange.getIoThread(), cutOff));
            if (share == null) {
                write(
                        exchange,
                        errors.response(write ? ErrorAnswers.answerLost() : ErrorAnswers.answersPending(), write));
                return;
            }
            exchange.addExchangeCompleteListener((done, next) -> {
                share.giveBack();
                next.proceed();
            });
        }
        write(exchange, response);
    }

    private static int bytesInMemory(@Nullable Body body) {
        return body instanceof Body.Whole whole
                ? whole.bytes().length
                : body instanceof Body.WithTrailers message ? message.bytes().length : 0;
    }

    private void write(HttpServerExchange exchange, Response response) {
        exchange.setStatusCode(response.status());
        response.headers()
                .forEach((name, value) -> exchange.getResponseHeaders().put(new HttpString(name), value));
        if (exchange.isHttp11() && !exchange.isPersistent()) {
            // Undertow adds this only to answers that may have a body. After the others, a client would believe that
            // the connection is still open.
            exchange.getResponseHeaders().put(Headers.CONNECTION, "close");
        }
        boolean isHttp2 = !(exchange.getConnection() instanceof HttpServerConnection);
        Body body = response.body();
        if (body == null) {
            if (isHttp2 && !exchange.isRequestComplete()) {
                AnswerWriter.send(exchange, NOTHING, limits);
            } else {
                exchange.endExchange();
            }
            return;
        }
        if (response.contentType() != null) {
            exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, response.contentType());
        }
        if (body.length() != Body.UNKNOWN) {
            exchange.setResponseContentLength(body.length());
        }
        if (exchange.getRequestMethod().equals(Methods.HEAD)) {
            exchange.endExchange();
        } else if (body instanceof Body.Whole whole && isHttp2) {
            AnswerWriter.send(exchange, ByteBuffer.wrap(whole.bytes()), limits);
        } else if (body instanceof Body.WithTrailers message) {
            putTrailers(exchange, message.trailers());
            AnswerWriter.send(exchange, ByteBuffer.wrap(message.bytes()), limits);
        } else if (body instanceof Body.InParts parts) {
            putTrailers(exchange, parts.trailers());
            LongAnswer.send(exchange, parts, partLimits);
        } else if (body instanceof Body.Whole whole) {
            exchange.getResponseSender().send(ByteBuffer.wrap(whole.bytes()));
        } else if (body instanceof Body.Pushed pushed) {
            lasting.attachTo(exchange);
            pushed.sender().accept(exchange);
        } else {
            throw new AssertionError(body);
        }
    }

    private static void putTrailers(HttpServerExchange exchange, Map<String, String> headers) {
        if (headers.isEmpty()) {
            return;
        }
        HeaderMap trailers = new HeaderMap();
        headers.forEach((name, value) -> trailers.put(new HttpString(name), value));
        exchange.putAttachment(HttpAttachments.RESPONSE_TRAILERS, trailers);
    }
}
