package io.trivet.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.TlsFiles;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;

@Tag("gate")
class TlsHandshakeTest implements TlsHandshake.Outcome {
    private final CompletableFuture<IOException> failure = new CompletableFuture<>();

    /** Otherwise a crowd that retries could keep the queue longer than the timeout for ever. */
    @Test
    void when_aConnectionEndsWhileItsComputationIsQueued_then_thatIsSkipped(@TempDir Path folder) throws Exception {
        Path certificate = folder.resolve("node.crt");
        Path key = folder.resolve("node.key");
        Duration valid = Duration.ofDays(1);
        CertificateAuthority.create("ca", valid).issue("node", List.of(), valid).write(certificate, key);
        TlsFiles files =
                TlsFiles.open("http.tls", new NodeConfig.Tls(certificate, key, null, false, List.of(), List.of()));
        SSLEngine engine = files.accepting();
        CompletableFuture<Runnable> queued = new CompletableFuture<>();
        CompletableFuture<StreamConnection> accepted = new CompletableFuture<>();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one());
        try (IoThreads threads = IoThreads.start("test-io", 1, () -> false);
                var listener = threads.listen(address, OptionMap.EMPTY, accepted::complete);
                SocketChannel client = SocketChannel.open(address)) {
            listener.resumeAccepts();
            new TlsHandshake(accepted.get(), files, engine, queued::complete, this).start(valid);
            client.write(clientHello());
            Runnable computation = queued.get();
            accepted.get().close();
            failure.get();

            computation.run();

            assertEquals(SSLEngineResult.HandshakeStatus.NEED_TASK, engine.getHandshakeStatus());
        }
    }

    private static ByteBuffer clientHello() throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return hello.flip();
    }

    @Override
    public void encrypted(StreamConnection connection, SSLSession session) {}

    @Override
    public void plain(StreamConnection connection) {}

    @Override
    public void failed(StreamConnection connection, IOException reason) {
        failure.complete(reason);
    }
}
