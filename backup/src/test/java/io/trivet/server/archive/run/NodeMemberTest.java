package io.trivet.server.archive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trivet.client.TrivetClient;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member, against a server that plays a node. */
@Tag("gate:backup")
class NodeMemberTest {
    private static final byte[] PAGE = HexFormat.of().parseHex("01" + "0000000163" + "0000000169" + "00".repeat(53));

    private final List<TrivetClient> clients = new CopyOnWriteArrayList<>();
    private final List<String> accepted = new CopyOnWriteArrayList<>();
    private volatile String token = "valid";
    private volatile Duration pausePerByte = Duration.ZERO;
    private HttpServer server;
    private URI node;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        clients.forEach(TrivetClient::close);
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!"Bearer valid".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            accepted.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, PAGE.length);
            for (byte next : PAGE) {
                exchange.getResponseBody().write(next);
                exchange.getResponseBody().flush();
                Poll.pause(pausePerByte);
            }
        }
    }

    private TrivetClient connect() {
        TrivetClient client = TrivetClient.builder(node.toString())
                .token(token)
                .repeats(false)
                .build();
        clients.add(client);
        return client;
    }

    @Test
    void when_aPageComesSlowlyButSteadily_then_itIsNotGivenUp() {
        pausePerByte = Duration.ofMillis(100);

        assertEquals(
                "c",
                connect()
                        .log(OptionalLong.empty(), false, Duration.ofSeconds(15))
                        .cluster());
    }

    @Test
    void when_aRefusedTokenIsReplaced_then_theLogIsReadWithTheNewOne() {
        token = "revoked";
        Member member = new NodeMember(node, this::connect);
        token = "valid";

        MemberException refusal = assertThrows(MemberException.class, () -> member.log(OptionalLong.empty(), false));

        assertTrue(refusal.getMessage().contains("the token needs the permission backup"), refusal.getMessage());
        Poll.until("the new token is sent", Duration.ofSeconds(60), () -> {
            try {
                return member.log(OptionalLong.empty(), false).cluster().equals("c");
            } catch (MemberException e) {
                return false;
            }
        });
    }

    @Test
    void when_aRefusedTokenIsReplaced_then_aMemberThatIsNotFollowedGetsReportsAgain() {
        token = "revoked";
        Member member = new NodeMember(node, this::connect);
        token = "valid";

        Poll.until("a report is accepted", Duration.ofSeconds(60), () -> {
            member.report("i", null, Duration.ZERO);
            return accepted.contains("/v1/archive");
        });
    }
}
