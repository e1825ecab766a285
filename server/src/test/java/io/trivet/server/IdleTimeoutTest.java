package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** {@code http.idle_timeout} ends connections on which nothing happens, and no others. */
@Tag("gate")
class IdleTimeoutTest {
    private static final int LARGE = 1 << 20;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder, "http.idle_timeout=1s");
    }

    @Test
    void when_anAnswerTakesLonger_then_theConnectionStaysOpen() throws IOException {
        try (RawHttp client = new RawHttp(node.port())) {
            List<String> waits = List.of("0s", "1500ms", "0s");
            for (String wait : waits) { // all at once: between two requests this test might be late
                client.send("GET /v1/kv/none?wait=" + wait + " HTTP/1.1\r\nHost: x\r\n\r\n");
            }
            for (String wait : waits) {
                assertEquals(404, client.read().status(), wait);
            }
        }
    }

    @Test
    void when_theRequestThatBeginsHttp2TakesLonger_then_itIsAnswered() throws Exception {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build();
        HttpRequest get =
                HttpRequest.newBuilder(node.uri("/v1/kv/none?wait=2500ms")).build();
        HttpResponse<Void> answer = client.send(get, BodyHandlers.discarding());
        assertEquals(404, answer.statusCode());
        assertEquals(HttpClient.Version.HTTP_2, answer.version());
    }

    @Test
    void when_aClientAsksForHttp2AndDoesNotBegin_then_itsConnectionIsClosed() throws IOException {
        try (RawHttp2 client = RawHttp2.upgrade(TestTls.connect(node.port()), "/v1/kv/none")) {
            client.awaitClose();
        }
    }

    @Test
    void when_aWatchHasNothingToTell_then_itStaysOpen_andItsIdMovesOn() throws Exception {
        try (WatchClient watch = new WatchClient(node.port(), "key=watched")) {
            watch.next();
            for (int i = 0; i < 3; i++) {
                String revision = RawHttp.exchange(
                                node.port(),
                                "PUT /v1/kv/other HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                        .header("Kv-Revision");
                while (!watch.lastRevision().equals(revision)) {
                    assertEquals("", watch.next().data());
                }
            }
        }
    }

    @Test
    void when_aClientTakesNoAnswer_then_itsConnectionIsClosed() throws IOException {
        String path = "/v1/kv/large HTTP/1.1\r\nHost: x\r\n";
        RawHttp.status(node.port(), "PUT " + path + "Content-Length: " + LARGE + "\r\n\r\n" + "x".repeat(LARGE));
        try (RawHttp client = new RawHttp(node.port())) {
            Executable sends = () -> {
                while (true) {
                    client.send("GET " + path + "\r\n");
                }
            };
            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> assertThrows(IOException.class, sends));
        }
    }
}
