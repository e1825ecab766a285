package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.cli.Main;
import io.trivet.testing.FreePorts;
import io.trivet.testing.JavaProcess;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that cancels far more requests than a node's heap can hold. */
@Tag("release:tools")
class CancelledRequestsTest {
    private static final int REQUESTS = 100_000;
    private static final int AT_ONCE = 100;

    @Test
    void when_aClientCancelsOnAndOn_then_itKeepsItsConnection_andTheNodeServes(@TempDir Path folder) throws Exception {
        int port = FreePorts.one();
        Path log = folder.resolve("log");
        ProcessBuilder server = JavaProcess.of(
                List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
                Main.class,
                "server",
                "--set=data_dir=" + folder.resolve("data"),
                "--set=http.listen=127.0.0.1:" + port,
                "--set=members[0].raft=127.0.0.1:" + FreePorts.one());
        TestTls.overrides(folder).forEach(setting -> server.command().add("--set=" + setting));
        Process node = server.redirectOutput(log.toFile()).start();
        try {
            Poll.until(() -> serves(port));
            cancel(port);
            assertTrue(serves(port), () -> "the node does not serve; it runs: " + node.isAlive());
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static void cancel(int port) throws IOException {
        try (RawHttp2 client = new RawHttp2(TestTls.connect(port))) {
            client.openWindow(0, 1 << 30);
            for (int i = 0; i < REQUESTS; i += AT_ONCE) {
                for (int j = i; j < i + AT_ONCE; j++) {
                    client.get(2 * j + 1, "/v1/watch");
                }
                client.await(RawHttp2.HEADERS, 2 * (i + AT_ONCE) - 1);
                for (int j = i; j < i + AT_ONCE; j++) {
                    client.reset(2 * j + 1);
                }
            }
            client.get(2 * REQUESTS + 1, "/readyz");
            assertTrue(client.await(RawHttp2.HEADERS, 2 * REQUESTS + 1).isOk());
        }
    }

    private static boolean serves(int port) {
        try (RawHttp2 client = new RawHttp2(TestTls.connect(port))) {
            client.get("/readyz");
            return client.await(RawHttp2.HEADERS, 1).isOk();
        } catch (IOException e) {
            return false;
        }
    }
}
