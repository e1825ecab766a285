package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.client.TrivetClient;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code trivet member sync} changes a cluster in this process. */
@Tag("release:raft")
class MemberSyncClusterTest extends ChangingCluster {
    private static final String[] ONE = {"a"};
    private static final String[] THREE = {"a", "b", "c"};
    private static final String[] FIVE = {"a", "b", "c", "d", "e"};

    private Set<String> observers = Set.of();

    @Test
    void when_threeBecomeFiveAndOneAndThree_then_noWriteFailsOrIsLost() throws Exception {
        for (String id : THREE) {
            start(id, THREE);
        }
        sync(0, THREE);
        AtomicBoolean isDone = new AtomicBoolean();
        try (TrivetClient client = TrivetClient.builder(Stream.of(FIVE)
                        .map(id -> "http://127.0.0.1:" + address(id).http())
                        .toArray(String[]::new))
                .timeout(Duration.ofSeconds(30))
                .build()) {
            FutureTask<Integer> writes = new FutureTask<>(() -> {
                int count = 0;
                for (; !isDone.get(); count++) {
                    client.put("k" + count, "v");
                }
                return count;
            });
            new Thread(writes).start();
            try {
                scale(THREE, FIVE);
                await(() -> post("a", "/v1/cluster/leader", "{\"to\":\"e\"}").status() == 200);
                scale(FIVE, ONE);
                scale(ONE, THREE);
            } finally {
                isDone.set(true);
            }
            long count = writes.get();
            assertEquals(200, decided(() -> get("c", "/v1/kv/k" + (count - 1))).status());
            assertEquals(
                    1 + count,
                    JSON.readTree(get("c", "/v1/cluster").body())
                            .path("revision")
                            .asLong());
        }
    }

    @Test
    void when_changesAreRolledBack_then_theVotersReturnAndAnOperatorsObserverStays() throws Exception {
        startAll(THREE);
        await(() -> addObserver("a", "far").status() == 201 || roles("a").containsKey("far"));

        sync(0, FIVE, "--prepare");
        sync(ExitCode.CLUSTER.code(), FIVE, "--promote", "--wait", "0");
        sync(0, THREE, "--previous", file(FIVE));
        sync(0, ONE, "--prepare");
        assertEquals(Set.of("a", "b", "c", "far"), roles("a").keySet());
        assertEquals(List.of(ONE), voters());

        assertTrue(sync(0, THREE, "--promote").contains("the observer far stays"));
        await(() -> voters().equals(List.of(THREE)));
    }

    @Test
    void when_theConfigurationsListAnObserver_then_theVotersFormTheCluster_andSyncGivesEachItsRole() throws Exception {
        settings.add("members[2].observer=true");
        for (String id : THREE) {
            start(id, THREE);
        }
        awaitReady("a", "b");
        await(() -> readyz("c").text().contains(" --observer --endpoint "));
        assertEquals(Set.of("a", "b"), roles("a").keySet());

        observers = Set.of("c");
        sync(0, THREE);
        awaitReady("c");
        assertEquals("observer", roles("a").get("c"));

        observers = Set.of("b");
        sync(ExitCode.CLUSTER.code(), THREE);
        sync(0, THREE, "--promote");
        await(() -> voters().equals(List.of("a", "c"))
                && "observer".equals(roles("a").get("b")));

        observers = Set.of();
        settings.clear();
        String[] replaced = {"a", "c", "d"};
        start("d", replaced);
        assertTrue(sync(0, replaced).contains("promote d"), "a member that this run has added needs no --promote");
    }

    /** As the chart does. */
    private void scale(String[] from, String[] to) throws Exception {
        sync(0, to, "--prepare", "--previous", file(from));
        for (int i = to.length; i < from.length; i++) {
            stop(from[i]);
            TestNode.deleteTree(folder.resolve(from[i]));
        }
        for (int i = from.length; i < to.length; i++) {
            start(to[i], to);
        }
        sync(0, to, "--promote", "--previous", file(from));
        await(() -> voters().equals(List.of(to)) && roles("a").size() == to.length);
    }

    private List<String> voters() throws Exception {
        List<String> voters = new ArrayList<>();
        for (JsonNode member : JSON.readTree(get("a", "/v1/cluster").body()).path("members")) {
            if (member.path("votes").asBoolean()) {
                voters.add(member.path("id").asText());
            }
        }
        return voters;
    }

    private String file(String[] members) throws IOException {
        String list = Stream.of(members)
                .map(id -> "  - {id: " + id + ", observer: " + observers.contains(id) + ", raft: '"
                        + address(id).raft() + "', http: '127.0.0.1:"
                        + address(id).http() + "'}\n")
                .collect(Collectors.joining());
        return Files.writeString(folder.resolve(members.length + ".yaml"), "cluster_id: test\nmembers:\n" + list)
                .toString();
    }

    private String sync(int code, String[] members, String... options) throws IOException {
        List<String> line = new ArrayList<>(List.of("member", "sync", "--config", file(members)));
        line.addAll(List.of(options));
        if (!line.contains("--wait")) {
            line.addAll(List.of("--wait", "60s"));
        }
        return trivet(line.toArray(String[]::new)).expect(code).all();
    }
}
