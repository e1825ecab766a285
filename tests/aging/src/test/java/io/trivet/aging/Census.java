package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.client.Range;
import io.trivet.server.Node;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.check.Scrubber;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.Store;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.DiskUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Brings a cluster into the same state each time, and measures it. */
final class Census {
    /** A short task is repeated, and its median CPU time counts. */
    private static final int REPETITIONS = 5;

    private static final List<String> QUOTAS = List.of(
            "trivet_http_request_memory_bytes",
            "trivet_http_requests_in_flight",
            "trivet_http_unread_bytes",
            "trivet_locks_waiting",
            "trivet_reads_waiting",
            "trivet_watches");

    private interface Task {
        void run() throws IOException;
    }

    private final Figures.Builder figures = new Figures.Builder();
    private final Cluster cluster;

    /** The series of all nodes together, as the client changes its node. They lack the label of the status: a rare one may come late. */
    private final Set<String> series = new HashSet<>();

    private Census(Cluster cluster) {
        this.cluster = cluster;
    }

    /** @param idle how much of the idle minute is measured */
    static Figures take(Profile profile, Duration idle) throws Exception {
        Cluster cluster = profile.cluster();
        Census census = new Census(cluster);
        cluster.transferTo(cluster.first());
        profile.awaitExpiry();
        census.awaitMerges();
        census.timeTasks();
        census.timeJoin();
        long nanos = cpuNanos(() -> Poll.pause(idle));
        census.figures.add(Resource.CPU, "an idle minute", nanos * 60 / idle.toSeconds() / 1_000_000);
        cluster.nodes().forEach(Census::skipDelays);
        Jvm.measure(census.figures);
        for (Node node : cluster.veterans()) {
            census.countFiles(node);
            census.readMetrics(node);
        }
        return census.figures.build(profile.addedBytes());
    }

    /** A node merges once a second, and here it has flushed a hundred times meanwhile. */
    private void awaitMerges() {
        List<Path> before;
        Store store = Cluster.store(cluster.first());
        do {
            before = store.files();
            Poll.pause(Duration.ofMillis(1_200));
        } while (!before.equals(store.files()));
    }

    /** Runs what a node would do within a minute: it closes the snapshots that it has offered, and drops unused connections. */
    private static void skipDelays(Node node) {
        ScheduledThreadPoolExecutor reclaimer = (ScheduledThreadPoolExecutor)
                Internals.find(node, StorageSpace.class).reclaimer().executor();
        for (Runnable task : reclaimer.getQueue()) {
            if (((ScheduledFuture<?>) task).getDelay(TimeUnit.SECONDS) > 1 && reclaimer.remove(task)) {
                task.run();
            }
        }
        for (int i = 0; i < 2; i++) {
            Internals.find(node, MemberNetwork.class).keepAlive();
        }
    }

    private void timeJoin() throws IOException {
        boolean hadGuest = cluster.hasGuest();
        cluster.removeGuest();
        figures.add(Resource.CPU, "a join", cpuNanos(cluster::addGuest) / 1_000_000);
        if (!hadGuest) {
            cluster.removeGuest();
        }
    }

    private void timeTasks() throws IOException {
        Node node = cluster.first();
        time("a snapshot", () -> {
            cluster.client().delete("absent"); // an entry that changes no record
            Cluster.snapshot(node);
        });
        cluster.veterans().forEach(Cluster::snapshot);
        DataDirectory folder = Internals.find(node, DataDirectory.class);
        RaftStorage storage = Internals.find(node, RaftStorage.class);
        time("a scrub", () -> {
            Scrubber scrubber = new Scrubber(folder, Cluster.store(node), storage);
            while (scrubber.finishedMillis() == 0) {
                scrubber.step();
                assertNull(storage.health().corruption());
            }
        });
        time("a count", () -> cluster.client().count(Range.all()));
    }

    private void time(String name, Task task) throws IOException {
        long[] nanos = new long[REPETITIONS];
        for (int i = 0; i < REPETITIONS; i++) {
            nanos[i] = cpuNanos(task);
        }
        Arrays.sort(nanos);
        figures.add(Resource.CPU, name, nanos[REPETITIONS / 2] / 1_000_000);
    }

    private static long cpuNanos(Task task) throws IOException {
        CpuTime clock = new CpuTime();
        task.run();
        return clock.elapsedNanos();
    }

    /** Counts a file with several hard links once. */
    private void countFiles(Node node) {
        Path home = node.config().dataDir().getParent();
        Path log = DataFiles.log(Internals.find(node, DataDirectory.class).raft());
        Map<Object, Long> sizes = new HashMap<>();
        Poll.until("no file is deleted while they are counted", () -> {
            sizes.clear();
            try (Stream<Path> files = Files.walk(home)) {
                for (Path file : files.toList()) {
                    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    sizes.put(attributes.fileKey(), file.startsWith(log) ? 0 : attributes.size());
                }
                return true;
            } catch (IOException | UncheckedIOException e) {
                return false;
            }
        });
        String id = node.config().nodeId();
        figures.add(Resource.FILES, id, sizes.size());
        figures.add(Resource.DISK, "the Raft log", DiskUse.bytes(log) >> 10);
        figures.add(
                Resource.DISK,
                id,
                sizes.values().stream().mapToLong(Long::longValue).sum() >> 10);
    }

    private void readMetrics(Node node) {

        Internals.find(node, Metrics.class)
                .scrape()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    String name = line.split("[{ ]", 2)[0];
                    if (series.add(line.replaceAll("status=\"\\w+\"| [^ ]+$", ""))) {
                        figures.add(Resource.SERIES, name, 1);
                    }
                    if (QUOTAS.contains(name)) {
                        figures.add(
                                Resource.QUOTA, name, (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))));
                    }
                });
        NodeMemory memory = Internals.find(node, NodeMemory.class);
        figures.add(Resource.QUOTA, "sorts", memory.sorts().used());
        figures.add(
                Resource.LASTING_MEMORY,
                "connections, streams and watches",
                memory.lasting().used() >> 10);
    }
}
