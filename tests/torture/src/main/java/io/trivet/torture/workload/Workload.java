package io.trivet.torture.workload;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Concurrent load on the nodes of a cluster, recorded in a {@link History}. */
public final class Workload implements AutoCloseable {

    private final WorkloadSpec spec;
    private final History history;
    private final List<RecordingClient> nodes;
    private final ExecutorService threads;
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean stopped;

    private Workload(List<? extends Endpoint> nodes, WorkloadSpec spec, History history) {
        this.spec = spec;
        this.history = history;
        this.nodes =
                nodes.stream().map(node -> new RecordingClient(node, history)).toList();
        this.threads = Executors.newFixedThreadPool(spec.clients());
    }

    /**
     * Starts the clients.
     *
     * @param firstClient the first one's number; loads that share a history need different numbers
     */
    public static Workload start(LocalCluster cluster, WorkloadSpec spec, History history, Seed seed, int firstClient) {
        return start(cluster.nodes(), spec, history, seed, firstClient);
    }

    /** Starts the clients on some nodes of a cluster. */
    public static Workload start(
            List<? extends Endpoint> nodes, WorkloadSpec spec, History history, Seed seed, int firstClient) {
        Workload load = new Workload(nodes, spec, history);
        for (int i = firstClient; i < firstClient + spec.clients(); i++) {
            LoadClient client = new LoadClient(i, spec, load.nodes, seed.stream(i), () -> load.stopped);
            load.clients.add(load.threads.submit(client));
        }
        return load;
    }

    /** As {@link #readAll(Duration)}, without any load before it. */
    public static void readAll(List<? extends Endpoint> nodes, WorkloadSpec spec, History history, Duration limit) {
        try (Workload readers = new Workload(nodes, spec, history)) {
            readers.readAll(limit);
        }
    }

    /** Waits until this many more writes are acknowledged. */
    public void awaitAcknowledged(long more, Duration limit) {
        long goal = history.acknowledged() + more;
        Poll.until(more + " more acknowledged writes", limit, () -> history.acknowledged() >= goal);
    }

    /** Lets every client finish its call, and stops. Throws the failure of a client. */
    public void stop() {
        stopped = true;
        Futures.awaitStopped(clients);
    }

    /**
     * Reads every key through every node, so that the history contains what each of them shows.
     *
     * @throws IllegalStateException when a node does not serve a read in time
     */
    public void readAll(Duration limit) {
        List<Future<?>> readers = new ArrayList<>();
        for (RecordingClient node : nodes) {
            for (int i = 0; i < spec.keys(); i++) {
                String key = spec.key(i);
                readers.add(threads.submit(() -> read(node, key, limit)));
            }
        }
        readers.forEach(Futures::value);
    }

    private static void read(RecordingClient node, String key, Duration limit) {
        Poll.until(node.node() + " answers a read of " + key, limit, () -> isServed(node, key));
    }

    private static boolean isServed(RecordingClient node, String key) {
        Reply reply = node.get(key, ReadOptions.LINEARIZABLE);
        return reply.status() == 200 || reply.status() == 404;
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
    }
}
