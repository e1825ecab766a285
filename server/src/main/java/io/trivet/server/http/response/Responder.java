package io.trivet.server.http.response;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.flow.RequestMemory;
import io.trivet.server.flow.Stay;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.LastingResponses;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorFormat;
import io.trivet.server.http.message.ErrorResponses;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Sends responses, once for each exchange. May be called on any thread. */
public final class Responder {
    private static final byte[] NOTHING = {};

    private final ResponseLimits limits;
    private final LastingResponses lasting;

    public Responder(ResponseLimits limits, LastingResponses lasting) {
        this.limits = limits;
        this.lasting = lasting;
    }

    /** Allows the response to a request to be held back, at most until the node stops. */
    public void mayHold(HttpServerExchange exchange) {
        lasting.attachTo(exchange);
    }

    /**
     * Reserves memory for the response to a read. If there is none, the response is dropped, as it would take memory
     * while it waits. Once its length is reserved, the read is repeated.
     *
     * @param again repeats the read, on the I/O thread
     */
    public CompletableFuture<Response> reserveForRead(
            HttpServerExchange exchange, Response response, Supplier<CompletableFuture<Response>> again) {
        RequestMemory memory = Flow.memory(exchange);
        long bytes = Flow.responseBytes(exchange, bytesInMemory(response));
        if (!needsMemory(exchange, response) || memory.tryReserveResponse(bytes)) {
            return CompletableFuture.completedFuture(response);
        }
        RequestLoad.beginPhase(exchange, Wait.MEMORY);
        Executor thread = task -> Threads.execute(exchange.getIoThread(), task);
        return CompletableFuture.completedFuture(bytes + bytes / 16) // the records may grow meanwhile
                .thenComposeAsync(memory::reserveResponse, thread)
                .whenComplete((isReserved, failure) -> RequestLoad.beginPhase(exchange, Wait.STORE))
                .thenComposeAsync(
                        isReserved -> isReserved
                                ? again.get()
                                : CompletableFuture.failedFuture(ErrorResponses.responsesPending()),
                        thread)
                .thenCompose(repeated -> reserveForRead(exchange, repeated, again));
    }

    /**
     * Reserves memory for a response that cannot wait for it, unless it has a reservation. {@link #send} must follow.
     *
     * @param write whether the request may have changed data
     * @param errors formats the error if there is no memory
     * @return the response, or that error
     */
    public Response reserve(HttpServerExchange exchange, Response response, boolean write, ErrorFormat errors) {
        if (!needsMemory(exchange, response)
                || Flow.memory(exchange).takeResponse(Flow.responseBytes(exchange, bytesInMemory(response)))) {
            return response;
        }
        boolean hasWritten = write && !Request.onlyReads(exchange);
        return errors.response(hasWritten ? ErrorResponses.responseLost() : ErrorResponses.responsesPending(), write);
    }

    /** Starts to send a response. Does not block. */
    public void send(HttpServerExchange exchange, Response response) {
        RequestLoad.beginPhase(exchange, Wait.CLIENT);
        Pool.Reservation reserved = Flow.memory(exchange).handOverResponse();
        if (reserved != null && !needsMemory(exchange, response)) { // it was for another response
            reserved.close();
            reserved = null;
        }
        try {
            write(exchange, response, new WholeResponse(exchange, limits, reserved));
        } catch (RuntimeException e) { // the exchange has ended with its connection
            if (reserved != null) {
                reserved.close();
            }
            throw e;
        }
    }

    private static boolean needsMemory(HttpServerExchange exchange, Response response) {
        return bytesInMemory(response) > FlowLimits.REQUEST_BYTES
                && !exchange.getRequestMethod().equals(Methods.HEAD);
    }

    private static int bytesInMemory(Response response) {
        return response.body() instanceof Body.Whole whole ? whole.bytes().length : 0;
    }

    private void write(HttpServerExchange exchange, Response response, WholeResponse sender) {
        exchange.setStatusCode(response.status());
        response.headers()
                .forEach((name, value) -> exchange.getResponseHeaders().put(new HttpString(name), value));
        if (exchange.isHttp11() && !exchange.isPersistent()) {
            // Undertow adds this only to responses that may have a body. After the others, a client would believe that
            // the connection is still open.
            exchange.getResponseHeaders().put(Headers.CONNECTION, "close");
        }
        boolean isHttp2 = !(exchange.getConnection() instanceof HttpServerConnection);
        Body body = response.body();
        if (body == null) {
            if (isHttp2 && !exchange.isRequestComplete()) {
                sender.send(NOTHING);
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
            if (body instanceof Body.InParts unsent) {
                unsent.executor().execute(unsent.parts()::close);
            }
            exchange.endExchange();
        } else if (body instanceof Body.Whole whole && (isHttp2 || !isTiny(whole))) {
            putTrailers(exchange, whole.trailers());
            sender.send(whole.bytes());
        } else if (body instanceof Body.InParts parts) {
            putTrailers(exchange, parts.trailers());
            if (exchange.isHttp11()) { // also before a close, or an aborted response would look complete
                exchange.getResponseHeaders().put(Headers.TRANSFER_ENCODING, Headers.CHUNKED.toString());
            }
            LongResponse.send(exchange, parts, limits);
        } else if (body instanceof Body.Whole whole) {
            exchange.getResponseSender().send(ByteBuffer.wrap(whole.bytes()));
        } else if (body instanceof Body.Pushed pushed) {
            lasting.attachTo(exchange);
            Flow.memory(exchange).tryStay(Stay.Reason.ADMITTED);
            pushed.sender().accept(exchange);
        } else {
            throw new AssertionError(body);
        }
    }

    private static boolean isTiny(Body.Whole body) {
        return body.trailers().isEmpty() && body.length() <= FlowLimits.REQUEST_BYTES;
    }

    /** Sets the headers that are sent after the body; HTTP/2 only. */
    public static void putTrailers(HttpServerExchange exchange, Map<String, String> headers) {
        if (headers.isEmpty()) {
            return;
        }
        HeaderMap trailers = new HeaderMap();
        headers.forEach((name, value) -> trailers.put(new HttpString(name), value));
        exchange.putAttachment(HttpAttachments.RESPONSE_TRAILERS, trailers);
    }
}
