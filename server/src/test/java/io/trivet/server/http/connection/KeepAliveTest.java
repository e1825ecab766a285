package io.trivet.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.transport.IoThreads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;
import org.xnio.channels.AcceptingChannel;

class KeepAliveTest {
    @Test
    void when_aClientIsProbed_then_itsMachineMayBeSilentForThreeSeconds() throws Exception {
        CompletableFuture<StreamConnection> accepted = new CompletableFuture<>();
        try (IoThreads threads = IoThreads.start("test", 1, () -> false);
                AcceptingChannel<StreamConnection> listener = threads.listen(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        OptionMap.EMPTY,
                        accepted::complete)) {
            listener.resumeAccepts();
            InetSocketAddress address = listener.getLocalAddress(InetSocketAddress.class);
            try (Socket client = new Socket(address.getAddress(), address.getPort())) {
                StreamConnection connection = accepted.get(30, TimeUnit.SECONDS);
                KeepAlive.start(connection);
                SocketChannel socket = KeepAlive.socket(connection);
                assertTrue(socket.getOption(StandardSocketOptions.SO_KEEPALIVE), client.toString());
                Map<String, Object> options = new HashMap<>();
                for (SocketOption<?> option : socket.supportedOptions()) {
                    options.put(option.name(), socket.getOption(option));
                }
                options.keySet().retainAll(KeepAlive.OPTIONS.keySet());
                assertEquals(KeepAlive.OPTIONS, options);
            }
        }
    }
}
