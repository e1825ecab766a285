package io.trivet.torture;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.testing.Poll;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.History;
import io.trivet.torture.history.Operation;
import io.trivet.torture.workload.RecordingClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The requests that follow a run's faults. Each method returns what is wrong. */
final class Aftermath {

    /** How soon after the last fault every node must serve again. */
    static final Duration LIVENESS = Duration.ofSeconds(60);

    /** The timeout of one request. On a busy machine, even a healthy node may need over a second. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /**
     * On a busy machine, the load starves a starting JVM. So the load pauses if the nodes have not served after this
     * time.
     */
    private static final Duration UNDER_LOAD = Duration.ofSeconds(15);

    private static final Duration LAST_READ = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final History history;
    private final int firstProcess;

    /** @param firstProcess the first number that no client of the history has */
    Aftermath(LocalCluster cluster, History history, int firstProcess) {
        this.cluster = cluster;
        this.history = history;
        this.firstProcess = firstProcess;
    }

    /** Reports the nodes that do not serve a write and a read in time. */
    List<String> liveness(Load load) {
        long start = System.nanoTime();
        List<String> late = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            RecordingClient client = new RecordingClient(firstProcess, node, history);
            Duration left = LIVENESS.minusNanos(System.nanoTime() - start);
            try {
                Poll.until(node + " serves", left, () -> {
                    load.pause(System.nanoTime() - start > UNDER_LOAD.toNanos());
                    return serves(client);
                });
            } catch (IllegalStateException e) {
                late.add(node + " did not serve within " + LIVENESS.toSeconds() + " s of the last fault");
            }
        }
        load.pause(false);
        return late;
    }

    private static boolean serves(RecordingClient client) {
        String key = "liveness/" + client.node();
        return client.put(key, "at " + System.nanoTime(), WriteOptions.PLAIN.within(REQUEST_TIMEOUT))
                        .ok()
                && client.get(key, ReadOptions.LINEARIZABLE.within(REQUEST_TIMEOUT))
                        .ok();
    }

    /**
     * Reports the probes' records whose {@code Kv-Modified} is far from now. The probes have just written them, and all
     * clocks are correct again.
     */
    List<String> wrongTimes() {
        Reply reply = cluster.nodes()
                .get(0)
                .client()
                .listAsync(Probes.PREFIX, cluster.nodes().size(), ReadOptions.LINEARIZABLE)
                .join();
        if (!(reply instanceof Reply.Response list) || !list.ok()) {
            return List.of("the records could not be listed: " + reply);
        }
        Instant now = Instant.now();
        List<String> wrong = new ArrayList<>();
        for (JsonNode item : list.json().path("items")) {
            Instant modified = Instant.parse(item.path("modified").asText());
            if (Duration.between(modified, now).abs().compareTo(LIVENESS) > 0) {
                wrong.add(item.path("key").asText() + " was written before " + now + ", and has " + modified);
            }
        }
        return List.copyOf(wrong);
    }

    /**
     * Reads every key from every node, so that the history shows what each of them has in the end.
     *
     * @return the nodes that do not respond in time
     */
    List<String> readAll() {
        Set<String> keys =
                history.operations().stream().map(Operation::key).collect(Collectors.toCollection(TreeSet::new));
        return cluster.nodes().parallelStream()
                .flatMap(
                        node -> readAll(node, firstProcess + 1 + cluster.nodes().indexOf(node), keys).stream())
                .toList();
    }

    private Optional<String> readAll(NodeProcess node, int process, Set<String> keys) {
        RecordingClient client = new RecordingClient(process, node, history);
        try {
            for (String key : keys) {
                node.await("shows " + key, LAST_READ, () -> {
                    int status = client.get(key, ReadOptions.LINEARIZABLE).status();
                    return status == 200 || status == 404;
                });
            }
            return Optional.empty();
        } catch (IllegalStateException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
