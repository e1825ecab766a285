package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.trivet.client.TrivetClient;
import io.trivet.junit.TrivetExtension;
import java.security.Security;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/** A Spring Boot service that uses jetcd and Trivet's client. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT, properties = "server.address=127.0.0.1")
class ShopTest {
    @RegisterExtension
    static TrivetExtension trivet = TrivetExtension.nodes(3);

    @DynamicPropertySource
    static void endpoints(DynamicPropertyRegistry properties) {
        properties.add("shop.endpoints", () -> String.join(",", trivet.endpoints()));
    }

    @SpringBootApplication
    static class Shop {
        @Bean
        Client etcd(@Value("${shop.endpoints}") String[] endpoints) {
            return Client.builder().endpoints(endpoints).build();
        }

        @Bean
        TrivetClient client(@Value("${shop.endpoints}") String[] endpoints) {
            return TrivetClient.builder(endpoints).build();
        }

        @Bean
        RouterFunction<ServerResponse> routes(TrivetClient client) {
            return RouterFunctions.route()
                    .GET(
                            "/price",
                            request -> ServerResponse.ok()
                                    .body(client.get("price").orElseThrow().text()))
                    .build();
        }
    }

    @Test
    void when_theLeaderStops_then_theServiceGoesOn(@Autowired Client etcd, @LocalServerPort int port) throws Exception {
        ByteSequence key = ByteSequence.from("price", UTF_8);
        long revision = etcd.getKVClient()
                .put(key, ByteSequence.from("1", UTF_8))
                .get()
                .getHeader()
                .getRevision();
        CompletableFuture<ByteSequence> changed = new CompletableFuture<>();
        WatchOption later = WatchOption.builder().withRevision(revision + 1).build();
        try (var watch = etcd.getWatchClient()
                .watch(
                        key,
                        later,
                        news -> news.getEvents()
                                .forEach(event ->
                                        changed.complete(event.getKeyValue().getValue())))) {
            trivet.leader().stop();

            etcd.getKVClient().put(key, ByteSequence.from("2", UTF_8)).get();
            assertEquals("2", changed.get(1, TimeUnit.MINUTES).toString(UTF_8));
        }
        assertEquals(
                "2",
                RestClient.create("http://127.0.0.1:" + port)
                        .get()
                        .uri("/price")
                        .retrieve()
                        .body(String.class));
    }

    @Test
    void when_nodesRun_then_theHostIsAsItWas() {
        assertTrue(LoggerFactory.getLogger("shop").isInfoEnabled());
        assertNull(Security.getProperty("networkaddress.cache.ttl"));
        assertNull(System.getProperty("jraft.byte_buf.size"));
        assertNull(System.getProperty("jdk.tls.rejectClientInitiatedRenegotiation"));
        assertThrows(ClassNotFoundException.class, () -> Class.forName("org.rocksdb.RocksDB"));
    }
}
