package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many seconds the members of a real cluster are behind. */
@Tag("gate")
class BehindClusterTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern GAUGE = Pattern.compile("trivet_raft_behind_seconds\\{member=\"(\\w+)\"} (\\S+)");

    @Test
    void when_membersStop_then_theLeaderAndThenTheLastMemberTellGrowingFigures(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder, null, "raft.freshness_probe_interval=100ms")) {
            Poll.until(() -> lead(cluster, "n1"));
            Poll.until(() -> gauges(cluster, 1).size() == 3);
            Poll.until(() -> lead(cluster, "n0"));
            Poll.until(() -> gauges(cluster, 0).equals(Map.of("n0", 0.0, "n1", 0.0, "n2", 0.0)));
            Poll.until(() -> gauges(cluster, 1).equals(Map.of("n1", 0.0)));

            cluster.stop(2);
            Poll.until(() -> seconds(cluster, 2) > 1 && gauges(cluster, 0).get("n2") > 1);
            assertEquals(0, seconds(cluster, 1));

            cluster.stop(1);
            Poll.until(() -> gauges(cluster, 0).get("n0") > 1);
        }
    }

    private static boolean lead(TestCluster cluster, String id) throws Exception {
        return cluster.ask(0, "POST", "/v1/cluster/leader", "{\"to\":\"" + id + "\"}")
                        .status()
                == 200;
    }

    /** As the follower n1 tells it; -1 if it is unknown. */
    private static double seconds(TestCluster cluster, int member) throws Exception {
        return JSON.readTree(cluster.ask(1, "GET", "/v1/cluster", "").text())
                .at("/members/" + member + "/behind_seconds")
                .asDouble(-1);
    }

    private static Map<String, Double> gauges(TestCluster cluster, int node) throws Exception {
        return GAUGE.matcher(cluster.ask(node, "GET", "/metrics", "").text())
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> Double.valueOf(found.group(2))));
    }
}
