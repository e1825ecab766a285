package io.trivet.torture.client;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.trivet.torture.cluster.Unchecked;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;

/** An HTTP server on the loopback interface, in the place of a node. */
public final class PlayedServer implements AutoCloseable {
    private final HttpServer server =
            Unchecked.get(() -> HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));

    public PlayedServer(HttpHandler handler) {
        server.createContext("/", handler);
        server.start();
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public KvClient client() {
        return new KvClient(KvClient.httpClient(Runnable::run), uri());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
