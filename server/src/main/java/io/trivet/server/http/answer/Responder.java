package io.trivet.server.http.answer;

import io.trivet.server.http.connection.LastingAnswers;
import io.trivet.server.http.connection.TransferMemory;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorAnswers;
import io.trivet.server.http.message.ErrorFormat;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpAttachments;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends answers, on any thread, once for each exchange. */
public final class Responder {
    private static final byte[] NOTHING = {};

    private final AnswerLimits limits;
    private final LastingAnswers lasting;

    public Responder(AnswerLimits limits, LastingAnswers lasting) {
        this.limits = limits;
        this.lasting = lasting;
    }

    /** Lets the answer to a request be held back until the node stops. */
    public void mayHold(HttpServerExchange exchange) {
        lasting.attachTo(exchange);
    }

    /**
     * Counts a response that waits for this node before it is sent, such as for the audit log.
     *
     * @return takes it or its replacement, once, and passes that on
     */
    public Consumer<Response> countUntilSent(Response response, Consumer<Response> send) {
        int bytes = bytesInMemory(response.body());
        if (bytes <= ResponseMemory.TINY_BYTES) {
            return send;
        }
        TransferMemory.Share share = limits.unread().take(bytes, () -> {});
        share.settle(bytes); // its client is not to blame
        return sent -> {
            share.giveBack();
            send.accept(sent);
        };
    }

    /**
     * Starts to send an answer. Does not block.
     *
     * @param write whether the request may have changed data
     * @param errors tells the client that there is no memory for the answer
     */
    public void send(HttpServerExchange exchange, Response response, boolean write, ErrorFormat errors) {
        int bytes = exchange.getRequestMethod().equals(Methods.HEAD) ? 0 : bytesInMemory(response.body());
        boolean hasWritten = write && !Request.onlyReads(exchange);
        WholeAnswer whole = new WholeAnswer(exchange, limits);
        if (bytes <= ResponseMemory.TINY_BYTES || whole.reserve(bytes, hasWritten)) {
            write(exchange, response, whole);
        } else {
            write(
                    exchange,
                    errors.response(hasWritten ? ErrorAnswers.answerLost() : ErrorAnswers.answersPending(), write),
                    whole);
        }
    }

    private static int bytesInMemory(@Nullable Body body) {
        return body instanceof Body.Whole whole ? whole.bytes().length : 0;
    }

    private void write(HttpServerExchange exchange, Response response, WholeAnswer answer) {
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
                answer.send(NOTHING);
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
        } else if (body instanceof Body.Whole whole && (isHttp2 || !isTiny(whole))) {
            putTrailers(exchange, whole.trailers());
            answer.send(whole.bytes());
        } else if (body instanceof Body.InParts parts) {
            putTrailers(exchange, parts.trailers());
            LongAnswer.send(exchange, parts, limits);
        } else if (body instanceof Body.Whole whole) {
            exchange.getResponseSender().send(ByteBuffer.wrap(whole.bytes()));
        } else if (body instanceof Body.Pushed pushed) {
            lasting.attachTo(exchange);
            pushed.sender().accept(exchange);
        } else {
            throw new AssertionError(body);
        }
    }

    private static boolean isTiny(Body.Whole body) {
        return body.trailers().isEmpty() && body.length() <= ResponseMemory.TINY_BYTES;
    }

    /** Has headers sent behind the body; for HTTP/2 alone. */
    public static void putTrailers(HttpServerExchange exchange, Map<String, String> headers) {
        if (headers.isEmpty()) {
            return;
        }
        HeaderMap trailers = new HeaderMap();
        headers.forEach((name, value) -> trailers.put(new HttpString(name), value));
        exchange.putAttachment(HttpAttachments.RESPONSE_TRAILERS, trailers);
    }
}
