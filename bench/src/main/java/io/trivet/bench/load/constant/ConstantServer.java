package io.trivet.bench.load.constant;

import io.trivet.bench.load.generator.Keyspace;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import io.undertow.util.StatusCodes;
import java.nio.ByteBuffer;

/**
 * Responds to every get with version 1 of key 0, and acknowledges every write without storing it. It has as many I/O
 * threads as a node has by default.
 */
public final class ConstantServer {

    private static final int MAX_THREADS = 8;
    private static final String FIRST = "\"1\"";

    private final ByteBuffer value;

    private ConstantServer(byte[] value) {
        this.value = ByteBuffer.allocateDirect(value.length).put(value).flip();
    }

    /** Serves until the process is killed. The arguments are host, port and the length of the value. */
    public static void main(String[] arguments) {
        Keyspace keyspace = new Keyspace(1, Integer.parseInt(arguments[2]));
        ConstantServer server = new ConstantServer(keyspace.value(0, 1));
        int threads = Runtime.getRuntime().availableProcessors() / 2;
        Undertow.builder()
                .addHttpListener(Integer.parseInt(arguments[1]), arguments[0])
                .setIoThreads(Math.max(1, Math.min(MAX_THREADS, threads)))
                .setWorkerThreads(1)
                .setHandler(server::respond)
                .build()
                .start();
    }

    private void respond(HttpServerExchange exchange) {
        exchange.getResponseHeaders().put(Headers.ETAG, FIRST);
        if (exchange.getRequestMethod().equals(Methods.GET)) {
            exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "application/octet-stream");
            exchange.getResponseSender().send(value.duplicate());
        } else {
            exchange.setStatusCode(StatusCodes.NO_CONTENT).endExchange();
        }
    }
}
