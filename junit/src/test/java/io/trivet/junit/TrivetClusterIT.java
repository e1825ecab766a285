package io.trivet.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.testing.Poll;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrivetClusterIT {
    private static TrivetClient client(String... endpoints) {
        return TrivetClient.builder(endpoints).token("secret").build();
    }

    private static void assertFails(Class<? extends Exception> type, String cause, Executable call) {
        String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void when_aNodeRestartsWithASetting_then_itApplies_andTheDataStays() {
        try (TrivetCluster trivet = TrivetCluster.nodes(1)
                        .set("auth.root_token", "secret")
                        .set("limits.default_timeout", Duration.ofSeconds(30));
                TrivetClient client = client(trivet.endpoints());
                TrivetClient stranger = TrivetClient.builder(trivet.endpoints()).build()) {
            client.put("key", "value");
            trivet.node("node1").set("limits.max_value", 4).restart();

            assertEquals("value", client.get("key").orElseThrow().text());
            assertFails(TrivetException.class, "4", () -> client.put("key", "value"));
            assertFails(TrivetException.class, "token", () -> stranger.get("key"));
        }
    }

    @Test
    void when_theTestIsWrong_then_theMessageNamesTheCause() {
        assertFails(IllegalArgumentException.class, "1 to 9 nodes", () -> TrivetCluster.nodes(0));
        assertFails(
                IllegalArgumentException.class,
                "cannot be set",
                () -> TrivetCluster.nodes(1).set("data_dir", "."));
        assertFails(
                IllegalArgumentException.class,
                "max_value",
                () -> TrivetCluster.nodes(1).set("limits.max_valeu", 1));
    }

    @Test
    void when_aNodeCannotStart_then_theCallSaysWhy_andCanBeRepeated() throws Exception {
        try (TrivetCluster trivet = TrivetCluster.nodes(1).start()) {
            TrivetNode node = trivet.leader();
            node.stop();
            try (ServerSocket other = new ServerSocket()) {
                URI endpoint = URI.create(node.endpoint());
                other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.getPort()));
                assertFails(IllegalStateException.class, "cannot listen on the http address", node::start);
            }
            trivet.awaitReady(); // the failure is reported once
            node.start();
            assertEquals(node, trivet.leader());
        }
    }

    /** A cached Spring context keeps the endpoints. */
    @Test
    void when_itStartsAfterClose_then_itIsEmptyAtTheSameEndpoints() {
        TrivetCluster trivet = TrivetCluster.nodes(1);
        try (TrivetClient client = client(trivet.endpoints())) {
            client.put("key", "value");
            trivet.close();
            assertFails(IllegalStateException.class, "closed", trivet::leader);
            trivet.start();
            assertEquals(Optional.empty(), client.get("key"));
        } finally {
            trivet.close();
        }
    }

    @Test
    @Tag("gate")
    void when_allStopAndStartOneByOne_then_noneWaitsForTheNext() {
        try (TrivetCluster trivet = TrivetCluster.nodes(3).set("raft.election_timeout", "5s");
                TrivetClient client = client(trivet.endpoints())) {
            client.put("key", "value");
            trivet.nodes().forEach(TrivetNode::stop);
            trivet.nodes().forEach(TrivetNode::start);
            assertEquals("value", client.get("key").orElseThrow().text());
        }
    }

    /** A server would exit with code 7. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("gate")
    void when_aMemberIsRemoved_then_onlyItStops(boolean isDown) {
        try (TrivetCluster trivet = TrivetCluster.nodes(3).set("raft.election_timeout", "5s");
                TrivetClient client = client(trivet.leader().endpoint())) {
            TrivetNode removed = trivet.followers().get(0);
            if (isDown) {
                removed.stop();
            }
            client.removeMember(removed.id());
            Poll.until(() -> !removed.isRunning());
            assertEquals(1, trivet.start().followers().size());
        }
    }
}
