package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code raft.leader_priority} on three nodes. {@code LeaderPlacementTest} has the rules, and {@code SitesIT} the faults. */
@Tag("gate")
class LeaderPriorityTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void when_aVoterHasAHigherPriority_then_itLeads_unlessAnOperatorChoosesAnother(@TempDir Path folder)
            throws Exception {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.stop(2);
            cluster.restart(2, List.of("raft.leader_priority=90"));
            Poll.until(() -> {
                for (int node = 0; node < TestCluster.MEMBERS; node++) {
                    assertEquals(2, cluster.ask(node, "PUT", "/v1/kv/a", "1").status() / 100);
                }
                return status(cluster).path("leader").asText().equals("n2");
            });
            assertEquals(List.of("50", "50", "90"), status(cluster).findValuesAsText("leader_priority"));

            assertEquals(
                    200,
                    cluster.ask(1, "POST", "/v1/cluster/leader", "{\"to\":\"n0\"}")
                            .status());
            Poll.until(() -> status(cluster)
                    .at("/members/0/leads_because")
                    .asText()
                    .startsWith("n2 has a higher priority, but an operator's transfer holds for another "));

            cluster.stop(0);
            Poll.until(() -> status(cluster).path("leader").asText().matches("n[12]"));
            assertEquals("n2", status(cluster).path("leader").asText(), "the successor of a leader that stops");
        }
    }

    private static JsonNode status(TestCluster cluster) throws Exception {
        return JSON.readTree(cluster.ask(1, "GET", "/v1/cluster", "").text());
    }
}
