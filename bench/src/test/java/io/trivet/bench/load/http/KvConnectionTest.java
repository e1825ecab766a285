package io.trivet.bench.load.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.generator.ResponseListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The connection against a server that sends what it is told, byte by byte. */
@Tag("gate")
class KvConnectionTest {

    private static final byte[] KEY = "bench-0000000001".getBytes(StandardCharsets.US_ASCII);
    private static final Pattern LENGTH = Pattern.compile("Content-Length: ([0-9]+)");
    private static final byte[] VALUE = "value".getBytes(StandardCharsets.US_ASCII);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> asked = new LinkedBlockingQueue<>();
    private ServerSocket server;
    private Connection connection;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        URI node = URI.create("http://127.0.0.1:" + server.getLocalPort());
        connection = new KvConnection(loops.next(), node, "linearizable");
    }

    @AfterEach
    void stop() throws IOException {
        loops.next().submit(connection::close).syncUninterruptibly();
        server.close();
        threads.shutdownNow();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private final class Listener implements ResponseListener {

        @Override
        public void value(byte[] value, long revision) {
            told.add("value " + new String(value, StandardCharsets.US_ASCII) + " at " + revision);
        }

        @Override
        public void page(List<Entry> records) {
            told.add(records.stream().map(KvConnectionTest::described).collect(Collectors.joining(" ", "page ", "")));
        }

        @Override
        public void counted(long records) {
            told.add("counted " + records);
        }

        @Override
        public void renewed(long lease) {
            told.add("renewed " + lease);
        }

        @Override
        public void missing() {
            told.add("missing");
        }

        @Override
        public void written(long revision) {
            told.add("written " + revision);
        }

        @Override
        public void conflict() {
            told.add("conflict");
        }

        @Override
        public void failed(String code) {
            told.add("failed " + code);
        }
    }

    private static String described(Entry record) {
        return new String(record.key(), StandardCharsets.US_ASCII) + "="
                + new String(record.value(), StandardCharsets.US_ASCII);
    }

    /** Answers the requests of each connection one after the other; after the last answer it closes. */
    private void serve(String... answers) {
        threads.submit(() -> {
            int next = 0;
            while (next < answers.length) {
                try (Socket socket = server.accept()) {
                    boolean open = true;
                    while (open && next < answers.length && request(socket)) {
                        String answer = answers[next++].replace("|", "\r\n");
                        for (byte one : answer.getBytes(StandardCharsets.US_ASCII)) {
                            socket.getOutputStream().write(one);
                            socket.getOutputStream().flush();
                        }
                        open = !answer.contains("close");
                    }
                }
            }
            return null;
        });
    }

    /** Reads until the head of a request is complete, and its body. */
    private boolean request(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (!head.toString().endsWith("\r\n\r\n")) {
            int one = socket.getInputStream().read();
            if (one < 0) {
                return false;
            }
            head.append((char) one);
        }
        Matcher length = LENGTH.matcher(head);
        if (length.find()) {
            byte[] body = socket.getInputStream().readNBytes(Integer.parseInt(length.group(1)));
            head.append(new String(body, StandardCharsets.US_ASCII));
        }
        asked.add(head.toString().replaceAll("Host: \\S+", "Host: H").replace("\r\n", "|"));
        return true;
    }

    private String tell(Consumer<Connection> call) throws InterruptedException {
        loops.next().execute(() -> call.accept(connection));
        return told.poll(20, TimeUnit.SECONDS);
    }

    private String get() throws InterruptedException {
        return tell(open -> open.get(KEY, new Listener()));
    }

    @Test
    void when_aLeaseIsRenewed_then_itsIdIsHexadecimal() throws InterruptedException {
        serve("HTTP/1.1 200 OK|Content-Length: 11||{\"id\":\"1f\"}", "HTTP/1.1 404 Not Found|Content-Length: 0||");
        assertEquals("renewed 31", tell(open -> open.renew(31, new Listener())));
        assertEquals("POST /v1/leases/1f/keepalive HTTP/1.1|Host: H|Content-Length: 0||", asked.poll());
        assertEquals("renewed 0", tell(open -> open.renew(31, new Listener())));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "HTTP/1.1 200 OK|ETag: \"12\"|Content-Length: 5||value; value value at 12",
                "HTTP/1.1 200 OK|etag: \"12\"|content-length:5||value; value value at 12",
                "HTTP/1.1 200 OK|ETag: \"12\"|Transfer-Encoding: chunked||2|va|3|lue|0||; value value at 12",
                "HTTP/1.1 100 Continue||HTTP/1.1 200 OK|ETag: \"12\"|Content-Length: 5||value; value value at 12",
                "HTTP/1.1 404 Not Found|Content-Length: 0||; missing",
                "HTTP/1.1 503 No|Content-Length: 20||{\"code\":\"no_leader\"}; failed no_leader",
                "HTTP/1.1 500 Oh|Content-Length: 4||oops; failed status_500",
                "HTTP/1.1 500 Oh|Content-Length: 0||; failed status_500",
                "SMTP ready|close|; failed malformed",
                "HTTP/1.1 200 OK|Content-Length: 10|X: close||value; failed connection_lost",
            })
    void when_serverAnswers_then_itIsUnderstood(String answer, String expected) throws InterruptedException {
        serve(answer);
        assertEquals(expected, get());
        assertEquals(
                "GET /v1/kv/bench-0000000001?consistency=linearizable HTTP/1.1|Host: H||",
                asked.poll(20, TimeUnit.SECONDS));
    }

    @Test
    void when_requestsFollow_then_theyShareTheConnection() throws InterruptedException {
        serve(
                "HTTP/1.1 204 No Content|ETag: \"3\"||",
                "HTTP/1.1 201 Created|ETag: \"4\"|Content-Length: 0||",
                "HTTP/1.1 412 No|Content-Length: 0||",
                "HTTP/1.1 404 No|Content-Length: 0||");
        assertEquals("written 3", tell(open -> open.set(KEY, VALUE, new Listener())));
        assertEquals("written 4", tell(open -> open.compareAndSet(KEY, VALUE, 3, new Listener())));
        assertEquals("conflict", tell(open -> open.compareAndSet(KEY, VALUE, 3, new Listener())));
        assertEquals("missing", get());
        assertEquals("PUT /v1/kv/bench-0000000001 HTTP/1.1|Host: H|Content-Length: 5||value", asked.poll());
        assertEquals(
                "PUT /v1/kv/bench-0000000001 HTTP/1.1|Host: H|If-Match: \"3\"|Content-Length: 5||value", asked.poll());
    }

    @Test
    void when_aRangeIsListed_then_itsRecordsAreRead() throws InterruptedException {
        String body = "{\"revision\":4,\"items\":[{\"key\":\"a\",\"value_base64\":\"dmFsdWU=\",\"mod_revision\":3},"
                + "{\"key\":\"b\",\"value_base64\":\"eA==\"}],\"more\":true,\"cursor\":\"c\"}";
        serve("HTTP/1.1 200 OK|Content-Length: " + body.length() + "||" + body);
        byte[] end = "c".getBytes(StandardCharsets.US_ASCII);
        assertEquals("page a=value b=x", tell(open -> open.list(KEY, end, 2, new Listener())));
        assertEquals(
                "GET /v1/kv?consistency=linearizable&start=bench-0000000001&end=c&limit=2 HTTP/1.1|Host: H||",
                asked.poll());
    }

    @Test
    void when_severalAreSet_then_itIsOneTransaction() throws InterruptedException {
        serve(
                "HTTP/1.1 200 OK|Content-Length: 31||{\"succeeded\":true,\"revision\":7}",
                "HTTP/1.1 200 OK|Content-Length: 32||{\"succeeded\":false,\"revision\":7}");
        List<Entry> records = List.of(new Entry(KEY, VALUE), new Entry(KEY, VALUE));
        String put = "{\"op\":\"put\",\"key\":\"bench-0000000001\",\"value_base64\":\"dmFsdWU=\"}";
        assertEquals("written 7", tell(open -> open.setAll(records, 0, new Listener())));
        assertEquals("conflict", tell(open -> open.setAll(records, 3, new Listener())));
        assertTrue(asked.remove().endsWith("||{\"then\":[" + put + "," + put + "]}"));
        String compare = "{\"compare\":[{\"key\":\"bench-0000000001\",\"mod_revision\":3}],";
        assertTrue(asked.remove().endsWith("||" + compare + "\"then\":[" + put + "," + put + "]}"));
    }

    @Test
    void when_connectionEnds_then_theNextCallMakesAnother() throws InterruptedException {
        serve(
                "HTTP/1.1 404 No|Connection: close|Content-Length: 0||",
                "HTTP/1.1 200 OK|Content-Length: 9|X: close||value",
                "HTTP/1.1 200 OK|ETag: \"5\"|Content-Length: 5||value");
        assertEquals("missing", get());
        assertEquals("failed connection_lost", get());
        assertEquals("value value at 5", get());
    }

    @Test
    void when_nobodyListens_then_itFails() throws Exception {
        server.close();
        assertEquals("failed not_connected", get());
    }

    @Test
    void when_callIsAbandoned_then_itsAnswerIsNotTold() throws Exception {
        loops.next().submit(() -> connection.get(KEY, new Listener())).syncUninterruptibly();
        try (Socket first = server.accept()) {
            request(first);
            loops.next().submit(connection::abandon).syncUninterruptibly();
            serve("HTTP/1.1 404 No|Content-Length: 0||");
            assertEquals("missing", get());
            assertEquals(0, told.size());
        }
    }
}
