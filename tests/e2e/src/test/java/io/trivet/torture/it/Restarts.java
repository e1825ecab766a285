package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.History;
import io.trivet.torture.history.Operation;
import io.trivet.torture.workload.Burst;
import io.trivet.torture.workload.RecordingClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Steps that the restart tests share. */
final class Restarts {

    private static final int IN_FLIGHT = 64;

    /** More than the server's default, which a node on a busy machine may need to catch up. */
    private static final Duration READ = Duration.ofSeconds(30);

    private static final Executor AFTER_A_PAUSE =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Threads::run);

    private Restarts() {}

    /** SIGTERM to all of them at once; each must end with the status of a process that obeyed. */
    static void terminate(List<NodeProcess> nodes) {
        long start = System.nanoTime();
        nodes.forEach(NodeProcess::terminate);
        for (NodeProcess node : nodes) {
            OptionalInt status = node.awaitExit(Clusters.PATIENCE);
            assertTrue(status.isPresent(), () -> node + " runs on after SIGTERM; its log ends:\n" + node.logTail());
            assertTrue(
                    status.getAsInt() == 143 || status.getAsInt() == 0,
                    () -> node + " ended with status " + status.getAsInt() + " after SIGTERM; its log ends:\n"
                            + node.logTail());
        }
        System.out.println("  SIGTERM of " + nodes + " took " + (System.nanoTime() - start) / 1_000_000 + " ms");
    }

    /** Puts a new value for each of {@code count} calls on {@code keys} keys, spread over the nodes. */
    static void write(List<NodeProcess> nodes, History history, String name, int count, int keys) {
        List<RecordingClient> clients =
                nodes.stream().map(node -> new RecordingClient(node, history)).toList();
        Burst.run(
                count,
                IN_FLIGHT,
                i -> clients.get(i % clients.size())
                        .putAsync(name + "/" + i % keys, name + "-" + i, WriteOptions.PLAIN));
    }

    /** Reads every key that was written, through every node. */
    static void readAll(LocalCluster cluster, History history) {
        readAll(cluster, history, ReadOptions.LINEARIZABLE);
    }

    /** Reads every key that was written from each node's own store, once that has reached the revision. */
    static void readAllLocally(LocalCluster cluster, History history, long revision) {
        readAll(cluster, history, ReadOptions.staleAtLeast(revision));
    }

    private static void readAll(LocalCluster cluster, History history, ReadOptions options) {
        List<String> keys =
                history.writes().stream().map(Operation::key).distinct().toList();
        for (NodeProcess node : cluster.nodes()) {
            RecordingClient client = new RecordingClient(node, history);
            Burst.run(keys.size(), IN_FLIGHT, i -> read(client, keys.get(i), options.within(READ), System.nanoTime()));
        }
    }

    /** The revision of the store, once all nodes of the cluster tell the same. */
    static long revision(LocalCluster cluster) {
        return revision(cluster.nodes());
    }

    static long revision(List<? extends Endpoint> nodes) {
        return Poll.untilPresent("all nodes tell the same revision", Clusters.PATIENCE, () -> {
            List<Long> told = nodes.stream()
                    .flatMap(node -> node.client().cluster().stream())
                    .map(ClusterView::revision)
                    .toList();
            boolean same =
                    told.size() == nodes.size() && told.stream().distinct().count() == 1;
            return same ? told.stream().findFirst() : Optional.empty();
        });
    }

    /** Asks again after a 503, until the patience is over: a read waits only for one election timeout while there is no leader. */
    private static CompletableFuture<Reply> read(RecordingClient client, String key, ReadOptions options, long since) {
        return client.getAsync(key, options).thenCompose(reply -> {
            if (reply.status() == 200 || reply.status() == 404) {
                return CompletableFuture.completedFuture(reply);
            } else if (reply.status() != 503 || System.nanoTime() - since > Clusters.PATIENCE.toNanos()) {
                throw new IllegalStateException(
                        "read of " + key + " through " + client.node() + " was answered " + reply);
            }
            return CompletableFuture.completedFuture(reply)
                    .thenComposeAsync(refused -> read(client, key, options, since), AFTER_A_PAUSE);
        });
    }
}
