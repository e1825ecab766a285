package io.trivet.server.memory;

import io.trivet.server.TestTls;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.testing.JavaProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;

/** A node with the default heap, in a JVM of its own that runs {@link Meter}. It accepts clients with and without TLS. */
final class MeasuredNode implements AutoCloseable {
    private static final List<String> OPTIONS = List.of(
            "-Xms512m",
            "-Xmx512m",
            "-Xmn80m",
            "-XX:+UseSerialGC",
            "-XX:MarkSweepDeadRatio=0", // or a full collection leaves garbage in place
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    /** About the budget of that heap. */
    static final MemoryBudget BUDGET = MemoryBudget.ofHeap(504 << 20);

    final URI endpoint;

    private final CertificateAuthority authority = CertificateAuthority.create("test", Duration.ofDays(1));
    private final SSLSocketFactory tls = TestTls.trusting(authority).getSocketFactory();
    private final Path log;
    private final Process process;
    private final BufferedReader output;
    private final Writer input;

    MeasuredNode(Path directory) throws Exception {
        log = directory.resolve("log.txt");
        List<String> arguments = new ArrayList<>(List.of(directory.toString()));
        arguments.addAll(TestTls.write(authority, directory, "http"));
        arguments.add("http.tls.optional=true");
        process = JavaProcess.of(OPTIONS, Meter.class, arguments.toArray(String[]::new))
                .redirectErrorStream(false)
                .redirectError(log.toFile())
                .start();
        output = process.inputReader(StandardCharsets.UTF_8);
        input = process.outputWriter(StandardCharsets.UTF_8);
        endpoint = URI.create("http://" + response());
    }

    /** Connects with a small receive buffer. */
    Wire connect(boolean isEncrypted) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 << 10);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
        return new Wire(
                socket, isEncrypted ? tls.createSocket(socket, endpoint.getHost(), endpoint.getPort(), true) : socket);
    }

    /** Keeps writes and linearizable reads waiting, until {@link #resume}. */
    void pause() throws IOException {
        ask("pause");
    }

    void resume() throws IOException {
        ask("resume");
    }

    /** Waits until the node has been idle for some time. Returns the sample of its work with the most unreserved heap. */
    Sample settle(Duration idleTime) throws IOException {
        return Sample.parse(ask("settle " + idleTime));
    }

    Sample sample() throws IOException {
        return Sample.parse(ask("sample"));
    }

    long reserved() throws IOException {
        return Long.parseLong(ask("reserved"));
    }

    boolean isAlive() {
        return process.isAlive();
    }

    private String ask(String command) throws IOException {
        input.append(command).append('\n').flush();
        return response();
    }

    private String response() throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(Meter.RESPONSE)) {
                return line.substring(Meter.RESPONSE.length());
            }
            System.out.println(line);
        }
        throw new AssertionError(
                "the node has exited with " + process.onExit().join().exitValue());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        try {
            Files.copy(log, System.out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
