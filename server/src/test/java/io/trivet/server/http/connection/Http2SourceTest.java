package io.trivet.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.transport.IoThreads;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import io.undertow.UndertowOptions;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.xnio.OptionMap;
import org.xnio.channels.StreamSinkChannel;

class Http2SourceTest {
    private static final int FRAME_BYTES = 16 << 10;

    /** Of the upload since another socket was served, and the most that this has been. Used by the I/O thread. */
    private int turnBytes;

    private int mostBytes;

    @Test
    void when_anUploadIsAheadOfItsThread_then_aTurnReadsManyFrames_butNotAll() throws Exception {
        CompletableFuture<Integer> longestTurn = new CompletableFuture<>();
        try (IoThreads threads = IoThreads.start("test", 1)) {
            StreamSinkChannel other = threads.worker().createHalfDuplexPipe().getRightSide();
            other.getWriteSetter().set(ready -> turnBytes = 0);
            other.resumeWrites();
            HttpHandler slowReader =
                    exchange -> exchange.getRequestReceiver().receivePartialBytes((same, piece, isLast) -> {
                        Poll.pause(Duration.ofMillis(1));
                        turnBytes += piece.length;
                        mostBytes = Math.max(mostBytes, turnBytes);
                        if (isLast) {
                            longestTurn.complete(mostBytes);
                        }
                    });
            try (RawHttp2 client = connect(threads, slowReader)) {
                client.post(1, "/");
                for (int i = 0; i < 200; i++) {
                    client.send(RawHttp2.DATA, 0, 1, "x".repeat(FRAME_BYTES));
                }
                client.send(RawHttp2.DATA, RawHttp2.END_STREAM, 1, "");

                int frames = longestTurn.get(1, TimeUnit.MINUTES) / FRAME_BYTES;
                assertTrue(frames >= 8 && frames <= 80, "the longest turn read " + frames + " frames");
            }
        }
    }

    private static RawHttp2 connect(IoThreads threads, HttpHandler handler) throws IOException {
        HttpOpenListener undertow = new HttpOpenListener(
                new DefaultByteBufferPool(true, FRAME_BYTES), OptionMap.create(UndertowOptions.MAX_ENTITY_SIZE, -1L));
        undertow.setRootHandler(handler);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        var server = threads.listen(new InetSocketAddress(loopback, 0), OptionMap.EMPTY, connection -> {
            new ClientConnection(new ManualScheduler(), connection, Duration.ofMinutes(1))
                    .prepare(() -> true, begun -> Http2Requests.serve(begun, undertow, FRAME_BYTES));
            undertow.handleEvent(connection);
        });
        server.resumeAccepts();
        return new RawHttp2(new Socket(
                loopback, server.getLocalAddress(InetSocketAddress.class).getPort()));
    }
}
