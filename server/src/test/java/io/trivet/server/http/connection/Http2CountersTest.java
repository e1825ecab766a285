package io.trivet.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.RawHttp2;
import io.undertow.protocols.http2.HpackEncoder;
import io.undertow.protocols.http2.Http2Channel;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.SameThreadExecutor;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTP/2 connections whose counters start near their limits. */
class Http2CountersTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Set<Http2Requests> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<HttpServerExchange> held = new CompletableFuture<>();
    private volatile int firstCount;

    @AutoClose
    private TestListener server;

    @BeforeEach
    void listen() throws Exception {
        server = new TestListener(null, new Http2Upgrade(this::respond));
    }

    /** Each response adds an entry to the header table, and refers to an older one. */
    private void respond(HttpServerExchange exchange) throws Exception {
        Http2Requests connection = Http2Requests.of(exchange);
        if (connections.add(connection)) {
            Object encoder = field(Http2Channel.class, "encoder").get(connection);
            field(HpackEncoder.class, "entryPositionCounter").setInt(encoder, firstCount);
        }
        exchange.getResponseHeaders()
                .put(Headers.ETAG, exchange.getRequestPath())
                .put(Headers.SERVER, "same");
        if (exchange.getRequestPath().equals("/held")) {
            exchange.dispatch(SameThreadExecutor.INSTANCE, () -> held.complete(exchange));
        }
    }

    private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private CompletableFuture<HttpResponse<Void>> get(String path) {
        URI uri = URI.create("http://127.0.0.1:" + server.address.getPort() + path);
        return client.sendAsync(
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build(), BodyHandlers.discarding());
    }

    private static void assertHeaders(HttpResponse<Void> response) {
        assertEquals(List.of(response.uri().getPath()), response.headers().allValues("ETag"));
        assertEquals(List.of("same"), response.headers().allValues("Server"));
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE / 2 - 120, Integer.MAX_VALUE - 120})
    void when_aConnectionHasSentBillionsOfHeaders_then_itGoesOnWithTheRightOnes(int count) throws Exception {
        firstCount = count;
        assertHeaders(get("/upgrade").get());
        CompletableFuture<HttpResponse<Void>> lasting = get("/held");
        for (int first = 0; first < 200; first += 20) {
            IntStream.range(first, first + 20)
                    .mapToObj(i -> get("/" + i))
                    .toList()
                    .forEach(response -> assertHeaders(response.join()));
        }
        server.thread().execute(held.get()::endExchange);
        assertHeaders(lasting.get());
        assertEquals(1, connections.size());
    }

    @Test
    void when_aClientUsesItsLastStreamIds_then_eachGetsItsResponse() throws Exception {
        try (RawHttp2 raw = new RawHttp2(new Socket(server.address.getAddress(), server.address.getPort()))) {
            for (int stream : List.of(1, Integer.MAX_VALUE - 2, Integer.MAX_VALUE)) {
                raw.get(stream, "/");
                assertEquals(
                        RawHttp2.END_STREAM, raw.await(RawHttp2.HEADERS, stream).flags() & RawHttp2.END_STREAM);
            }
        }
    }
}
