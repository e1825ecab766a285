package io.trivet.server.transport;

import static java.io.OutputStream.nullOutputStream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsFiles;
import io.trivet.testing.FreePorts;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;
import org.xnio.channels.Channels;

@Tag("gate")
class TlsHandshakeTest implements TlsHandshake.Outcome {
    private static final Duration LONG = Duration.ofDays(1);

    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private final CompletableFuture<SSLSession> session = new CompletableFuture<>();
    private final IoThreads threads = IoThreads.start("test-io", 1, () -> false);
    private final Socket client = new Socket();
    private final AtomicLong memory = new AtomicLong();

    private SSLContext trusting;
    private TlsFiles files;
    private SSLEngine engine;
    private StreamConnection connection;

    @BeforeEach
    void connect(@TempDir Path folder) throws Exception {
        Path certificate = folder.resolve("node.crt");
        Path key = folder.resolve("node.key");
        CertificateAuthority authority = CertificateAuthority.create("ca", LONG);
        authority.issue("node", List.of(), LONG).write(certificate, key);
        authority.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        trusting = KeyMaterial.read(null, null, folder.resolve("ca.crt")).context();
        files = TlsFiles.open("http.tls", new NodeConfig.Tls(certificate, key, null, false, List.of(), List.of()));
        engine = files.accepting();
        CompletableFuture<StreamConnection> accepted = new CompletableFuture<>();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one());
        try (var listener = threads.listen(address, OptionMap.EMPTY, accepted::complete)) {
            listener.resumeAccepts();
            client.connect(address);
            connection = accepted.get();
        }
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        threads.close();
    }

    private void start(Executor computations) {
        new TlsHandshake(connection, files, engine, new HandshakeQueue(computations), memory::addAndGet, this)
                .start(LONG);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_eitherSideClosesWhileTheComputationIsQueued_then_thatIsSkipped(boolean isClient) throws Exception {
        CompletableFuture<Runnable> queued = new CompletableFuture<>();
        start(queued::complete);
        sendClientHello();
        Runnable computation = queued.get();
        (isClient ? client : connection).close();
        assertInstanceOf(EOFException.class, failure.get(30, TimeUnit.SECONDS));

        computation.run();

        assertEquals(SSLEngineResult.HandshakeStatus.NEED_TASK, engine.getHandshakeStatus());
    }

    private void sendClientHello() throws IOException {
        SSLEngine other = trusting.createSSLEngine();
        other.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(other.getSession().getPacketBufferSize());
        other.wrap(ByteBuffer.allocate(0), hello);
        client.getOutputStream().write(hello.array(), 0, hello.position());
    }

    private Socket encrypt() throws IOException {
        start(Runnable::run);
        return trusting.getSocketFactory().createSocket(client, "node", 0, true);
    }

    @Test
    void when_moreArrivesThanIsRead_then_oneRecordIsKept_andCounted() throws Exception {
        int length = 40_000;
        encrypt().getOutputStream().write(new byte[length]);
        session.get();

        for (int left = length; left > 0; left -= 1_000) {
            ByteBuffer piece = ByteBuffer.allocate(1_000);
            while (piece.hasRemaining()) {
                Channels.readBlocking(connection.getSourceChannel(), piece);
            }
            assertTrue(memory.get() <= TlsBuffer.RECORD, memory + " bytes");
            assertEquals(left > 1_000, memory.get() > 0);
        }
    }

    @Test
    void when_theSocketIsFull_then_whatItHasNotAcceptedIsCounted() throws Exception {
        Socket encrypted = encrypt();
        encrypted.getOutputStream().write(0);
        session.get();
        Channels.readBlocking(connection.getSourceChannel(), ByteBuffer.allocate(1));

        for (int count = 1; count > 0; ) {
            count = connection.getSinkChannel().write(ByteBuffer.allocate(100_000));
        }
        assertTrue(memory.get() > 0);

        Thread.startVirtualThread(
                new FutureTask<>(() -> encrypted.getInputStream().transferTo(nullOutputStream())));
        Channels.flushBlocking(connection.getSinkChannel());
        assertEquals(0, memory.get());
    }

    @Override
    public void encrypted(StreamConnection encrypted, SSLSession negotiated) {
        session.complete(negotiated);
    }

    @Override
    public void plain(StreamConnection plain) {}

    @Override
    public void failed(StreamConnection closed, IOException reason) {
        failure.complete(reason);
    }
}
