package io.trivet.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.transport.TlsConnections;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import io.undertow.server.HttpHandler;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xnio.channels.StreamSinkChannel;

@Tag("gate")
class Http2SourceTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** Of the upload since another socket was served, and the most that this has been. Used by the I/O thread. */
    private int turnBytes;

    private int mostBytes;

    @TempDir
    private Path folder;

    /**
     * A turn may end when the socket is empty, and TCP often refills it only then. So the least is what fits into a new
     * socket's receive buffer of 128 KiB. Undertow alone reads at most half of that least.
     */
    @ParameterizedTest
    @CsvSource({
        "false, 16384, 6, 150",
        "true, 16384, 6, 150",
        "true, 16375, 6, 150",
        "false, 6000, 16, 150",
        "false, 100, 1, 1000"
    })
    void when_anUploadIsAheadOfItsThread_then_aTurnReadsManyFrames_butNotAll(
            boolean isEncrypted, int frameBytes, int least, int most) throws Exception {
        CompletableFuture<Integer> longestTurn = new CompletableFuture<>();
        try (TlsConnections tls = tls()) {
            HttpHandler slowReader =
                    exchange -> exchange.getRequestReceiver().receivePartialBytes((same, piece, isLast) -> {
                        Poll.pause(Duration.ofMillis(1));
                        turnBytes += piece.length;
                        mostBytes = Math.max(mostBytes, turnBytes);
                        if (isLast) {
                            longestTurn.complete(mostBytes);
                        }
                    });
            try (TestListener server = new TestListener(isEncrypted ? tls : null, slowReader);
                    RawHttp2 client = connect(server.address, isEncrypted)) {
                StreamSinkChannel other = server.thread().createHalfDuplexPipe().getRightSide();
                other.getWriteSetter().set(ready -> turnBytes = 0);
                other.resumeWrites();
                client.post(1, "/");
                client.hold(); // one write keeps the upload ahead, even while this thread gets no processor
                for (int i = 0; i < 2 * most; i++) {
                    client.send(RawHttp2.DATA, 0, 1, "x".repeat(frameBytes));
                }
                client.send(RawHttp2.DATA, RawHttp2.END_STREAM, 1, "");
                client.send(client.takeHeld());

                int frames = longestTurn.get(PATIENCE.toSeconds(), TimeUnit.SECONDS) / frameBytes;
                assertTrue(frames >= least && frames <= most, "the longest turn read " + frames + " frames");
            }
        }
    }

    private TlsConnections tls() throws Exception {
        Duration valid = Duration.ofDays(1);
        Path certificate = folder.resolve("node.crt");
        Path key = folder.resolve("node.key");
        CertificateAuthority authority = CertificateAuthority.create("test", valid);
        authority.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        authority.issue("node", List.of("127.0.0.1"), valid).write(certificate, key);
        return TlsConnections.open(
                SystemScheduler.INSTANCE,
                "http.tls",
                new NodeConfig.Tls(certificate, key, null, true, List.of(), List.of()),
                1);
    }

    private RawHttp2 connect(InetSocketAddress server, boolean isEncrypted) throws Exception {
        SocketFactory sockets = isEncrypted
                ? KeyMaterial.read(null, null, folder.resolve("ca.crt"))
                        .context()
                        .getSocketFactory()
                : SocketFactory.getDefault();
        return new RawHttp2(sockets.createSocket(server.getAddress(), server.getPort()));
    }
}
