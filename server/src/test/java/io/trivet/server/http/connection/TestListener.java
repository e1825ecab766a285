package io.trivet.server.http.connection;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.undertow.UndertowOptions;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.XnioIoThread;

/** A node's connections on one I/O thread, with a test's handler. Responses have 10 MiB, and sockets have small buffers. */
public final class TestListener implements AutoCloseable {
    public static final int BUFFER_BYTES = 16 << 10;

    public final NodeMemory memory = new NodeMemory(SystemScheduler.INSTANCE, MemoryBudget.ofHeap(115 << 20));
    public final InetSocketAddress address;

    private final IoThreads threads = IoThreads.start("test", 1, () -> false);

    public TestListener(@Nullable TlsConnections tls, HttpHandler handler) throws Exception {
        HttpOpenListener undertow = new HttpOpenListener(
                new DefaultByteBufferPool(true, BUFFER_BYTES), OptionMap.create(UndertowOptions.MAX_ENTITY_SIZE, -1L));
        undertow.setRootHandler(exchange -> {
            Flow.begin(exchange, () -> null);
            handler.handleRequest(exchange);
        });
        ClientConnections connections = new ClientConnections(
                SystemScheduler.INSTANCE, ConfigLoader.load(null, List.of()), tls, undertow, memory);
        connections.serveGrpc();
        var server = threads.listen(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                OptionMap.create(Options.SEND_BUFFER, BUFFER_BYTES, Options.BACKLOG, 1_000),
                connections::accept);
        server.resumeAccepts();
        address = server.getLocalAddress(InetSocketAddress.class);
    }

    XnioIoThread thread() {
        return threads.worker().getIoThread();
    }

    @Override
    public void close() {
        threads.close();
    }
}
