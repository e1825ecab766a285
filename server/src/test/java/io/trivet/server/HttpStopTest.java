package io.trivet.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.HttpServer;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it reads the log")
class HttpStopTest {
    private static final int STOPS = 60;
    private static final int CLIENTS = 8;
    private static final String HALF_A_PUT =
            "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4\r\nConnection: keep-alive\r\n\r\nab";

    @TempDir
    private Path folder;

    @Test
    void when_listenerStopsWhileRequestsCome_then_theyAreRefusedOrCutOffAndNoneFails() throws Exception {
        PrintStream console = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        Set<Integer> answers = new ConcurrentSkipListSet<>();
        try {
            stopWhileRequestsCome(answers);
        } finally {
            System.setErr(console);
        }
        assertEquals(Set.of(503), answers);
        assertFalse(log.toString(UTF_8).contains("request failed"), log::toString);
        // XNIO says so of connections that nobody has taken; one that came in the very last moment may be among them.
        long left = log.toString(UTF_8)
                .lines()
                .filter(line -> line.contains("XNIO000011"))
                .count();
        assertTrue(left < STOPS / 2, () -> left + " connections were left behind:\n" + log);
    }

    private void stopWhileRequestsCome(Set<Integer> answers) throws Exception {
        for (int i = 0; i < STOPS; i++) {
            int port = FreePorts.one();
            IoThreads threads = IoThreads.start("test-clients", 1, () -> false);
            NodeConfig config = config(port);
            TlsConnections tls = config.http().tls() == null
                    ? null
                    : TlsConnections.open(
                            SystemScheduler.INSTANCE, "http.tls", config.http().tls(), 1);
            HttpServer server = new HttpServer(
                    SystemScheduler.INSTANCE,
                    config,
                    new NodeMemory(SystemScheduler.INSTANCE, MemoryBudget.of(config, 1)),
                    threads,
                    tls,
                    null,
                    new Metrics(),
                    Runnable::run);
            List<Thread> clients = new ArrayList<>();
            for (int c = 0; c < CLIENTS; c++) {
                Thread client = new Thread(() -> ask(port, answers));
                client.start();
                clients.add(client);
            }
            if (i == 0) { // a TLS handshake may take longer than any of the pauses
                Poll.until(() -> !answers.isEmpty());
            }
            Thread.sleep(i % 10);
            server.stop();
            threads.close();
            if (tls != null) {
                tls.close();
            }
            for (Thread client : clients) {
                client.join();
            }
        }
    }

    /** Asks on one connection until it ends. The answer comes before the rest of the body is sent. */
    private static void ask(int port, Set<Integer> answers) {
        try (RawHttp http = new RawHttp(port)) {
            while (true) {
                http.send(HALF_A_PUT);
                answers.add(http.read().status());
                http.send("cd");
            }
        } catch (IOException e) {
            return; // the end of the connection
        }
    }

    private NodeConfig config(int port) throws Exception {
        String address = "127.0.0.1:" + port;
        List<String> settings = new ArrayList<>(TestTls.overrides(folder));
        settings.addAll(
                List.of("http.listen=" + address, "data_dir=" + folder.resolve("data"), "members[0].http=" + address));
        return ConfigLoader.load(null, settings);
    }
}
