package io.trivet.client;

import static io.trivet.client.FakeNode.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts with several addresses, of which the last one has the node. The file {@code hosts} has their names. */
class HostsTest {
    private static final String FOUND = answer(200, "x", "Kv-Revision: 7");

    private static URI named(String host, URI node) {
        return URI.create("http://" + host + ":" + node.getPort());
    }

    @BeforeAll
    static void checkNames() throws UnknownHostException {
        assertEquals(2, InetAddress.getAllByName("several.test").length, "the pom gives the JVM the names");
    }

    @ParameterizedTest
    @ValueSource(strings = {"several.test", "with_underscore"})
    void when_theFirstAddressRefuses_then_theNextIsTried(String host) throws Exception {
        try (FakeNode node = new FakeNode(FOUND, answer(204, ""));
                TrivetClient client = TrivetClient.builder(
                                named(host, node.uri()).toString())
                        .failFast()
                        .build()) {
            assertEquals("x", client.get("a").orElseThrow().text());
            client.removeMember("node4");
            assertEquals(2, node.waiting(), "each request was sent once");
        }
    }

    @Test
    void when_theFirstAddressSaysNothing_then_theNextIsTriedWithinTheTimeout() throws Exception {
        try (FakeNode node = new FakeNode(FOUND);
                FullPort silent = new FullPort(
                        InetAddress.getByName("127.0.0.2"), node.uri().getPort());
                TrivetClient client = Clients.of(Duration.ofSeconds(30), named("several.test", silent.uri()))) {
            assertEquals("x", client.get("a").orElseThrow().text());
            client.put("a", "1");
        }
    }

    @Test
    void when_noAddressAnswers_then_theNodeIsNamedOnce() throws Exception {
        URI nobody = named("several.test", FakeNode.nobody());
        try (TrivetClient client =
                TrivetClient.builder(nobody.toString()).failFast().build()) {
            TrivetException e = assertThrows(TrivetException.class, () -> client.put("a", "1"));
            assertEquals("no node responds at " + nobody, e.getMessage());
            assertEquals(TrivetException.class, e.getClass());
        }
    }

    /** Only the name tells a proxy which site is meant. */
    @Test
    void when_aHostIsReachedAtItsSecondAddress_then_theRequestNamesIt() throws Exception {
        try (FakeNode node = new FakeNode(FOUND);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), named("several.test", node.uri()))) {
            client.get("a");
            assertEquals(
                    "several.test:" + node.uri().getPort(),
                    node.take().headers().get("host"));
        }
    }
}
