package io.trivet.torture.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The proxy of the process's own environment, which the SDK also reads. */
@Tag("gate:backup")
class S3ProxyIT {
    private final List<String> received = new CopyOnWriteArrayList<>();

    @Test
    void when_aTunnelIsOpened_then_theProxyReceivesThePassword_andItsRefusalIsReported() throws IOException {
        try (ServerSocket proxy = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            new Thread(() -> refuseAll(proxy)).start();
            String address = "127.0.0.1:" + proxy.getLocalPort();
            Tool listed = Tool.run(
                    Duration.ofMinutes(2),
                    Map.of(
                            "https_proxy",
                            "me:hunter2@" + address,
                            "no_proxy",
                            "other.invalid",
                            "AWS_ACCESS_KEY_ID",
                            "key",
                            "AWS_SECRET_ACCESS_KEY",
                            "secret"),
                    List.of("bin/trivet", "archive", "list", "s3://bucket", "--s3-endpoint=s3.invalid"));
            assertEquals(
                    "trivet: cannot list s3://bucket: the proxy requires a valid user and password for https://s3.invalid"
                            + " via the proxy " + address + "; give them in its URL\n",
                    listed.messages());
        }
        assertEquals("CONNECT s3.invalid:443 HTTP/1.1", received.get(0));
        assertTrue(received.contains("Proxy-Authorization: Basic bWU6aHVudGVyMg=="), received::toString);
    }

    private void refuseAll(ServerSocket proxy) {
        while (!proxy.isClosed()) {
            try (Socket socket = proxy.accept()) {
                new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .forEach(received::add);
                socket.getOutputStream().write("HTTP/1.1 407 No\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
            } catch (IOException e) {
                // the test has ended
            }
        }
    }
}
