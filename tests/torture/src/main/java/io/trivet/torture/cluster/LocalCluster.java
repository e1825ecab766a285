package io.trivet.torture.cluster;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Real server processes in their own directory, on free loopback ports or each in a network namespace. Closing it kills
 * them all; so does this JVM's exit. The directory keeps the configuration and the logs. It keeps the data too, unless
 * each node has its own file system.
 */
public final class LocalCluster implements AutoCloseable {

    private static final int CLIENT_THREADS = 2;

    private final List<NodeProcess> nodes;
    private final AtomicInteger observers = new AtomicInteger();
    private final Operator operator = new Operator(this);
    private final @Nullable Namespaces namespaces;
    private final Optional<Links> links;
    private final Optional<HostNames> names;
    private final ExecutorService clientThreads;
    private final Thread shutdownHook = new Thread(this::release, "kill-cluster");

    private LocalCluster(
            List<NodeProcess> nodes,
            @Nullable Namespaces namespaces,
            Optional<HostNames> names,
            ExecutorService clientThreads) {
        this.nodes = List.copyOf(nodes);
        this.namespaces = namespaces;
        this.names = names;
        this.links = Optional.ofNullable(namespaces).map(made -> new Links(made, this.nodes));
        this.clientThreads = clientThreads;
    }

    /**
     * Writes the configuration below {@code parent} and starts every node, without waiting until they serve. What an
     * earlier cluster of the same name left there is deleted.
     */
    public static LocalCluster start(Path parent, ClusterSpec spec) {
        LocalCluster cluster = layOut(parent, spec);
        cluster.startAll();
        return cluster;
    }

    /** As {@link #start}, but starts no node. */
    public static LocalCluster layOut(Path parent, ClusterSpec spec) {
        ClusterLayout layout = new ClusterLayout(parent, spec);
        Namespaces namespaces = spec.gives(Own.NETWORK) ? Namespaces.create(spec.nodes()) : null;
        ExecutorService threads = Executors.newFixedThreadPool(CLIENT_THREADS, LocalCluster::daemon);
        try {
            List<NodeProcess> nodes = layout.nodes(threads, namespaces);
            LocalCluster cluster = new LocalCluster(nodes, namespaces, layout.names(), threads);
            Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
            return cluster;
        } catch (IOException | RuntimeException e) {
            threads.shutdownNow();
            if (namespaces != null) {
                namespaces.close();
            }
            throw e instanceof IOException io ? new UncheckedIOException(io) : (RuntimeException) e;
        }
    }

    /** The links between the nodes; empty when they share the network of this process. */
    public Optional<Links> links() {
        return links;
    }

    /** The members' host names; empty if they know each other by IP address. */
    public Optional<HostNames> names() {
        return names;
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /** How many nodes vote. */
    public int voters() {
        return nodes.size() - observers.get();
    }

    /** The last nodes, which do not vote. */
    public List<NodeProcess> observers() {
        return nodes.subList(voters(), nodes.size());
    }

    public Operator operator() {
        return operator;
    }

    /** The cluster's level, as its leader reports it. */
    public int level() {
        return operator.call("the leader tells the level", leader -> leader.call("GET", "/v1/cluster"))
                .json()
                .path("level")
                .asInt();
    }

    /** Makes the last nodes observers, and waits until they are. */
    public void demoteLast(int count, Duration limit) {
        for (NodeProcess node : nodes.subList(nodes.size() - count, nodes.size())) {
            Poll.until(
                    node + " is an observer",
                    limit,
                    () -> nodes.get(0).client().demote(node.id()).ok());
        }
        observers.set(count);
    }

    /**
     * Forms the cluster from its first {@code count} nodes, and waits until they are ready. No node may have started
     * yet. The others can {@link #join}.
     */
    public void form(int count, Duration limit) {
        List<String> later = nodes.subList(count, nodes.size()).stream()
                .map(node -> "{id: " + node.id() + ",")
                .toList();
        List<NodeProcess> founders = nodes.subList(0, count);
        for (NodeProcess node : founders) {
            List<String> lines = new ArrayList<>(Unchecked.get(() -> Files.readAllLines(node.config())));
            lines.removeIf(line -> later.stream().anyMatch(line::contains));
            Unchecked.run(() -> Files.write(node.config(), lines));
            node.start();
        }
        founders.forEach(node -> node.await("is ready", limit, node.client()::ready));
        Poll.until("the cluster's level is raised", limit, () -> hasRaisedLevel(nodes.get(0)));
    }

    /** Adds a node that has not formed the cluster, starts it, and waits until it is ready and has its role. */
    public void join(NodeProcess node, boolean observer, Duration limit) {
        KvClient founder = nodes.get(0).client();
        Poll.until(node + " is added", limit, () -> {
            Reply reply = founder.add(node.id(), node.raft(), node.http().getAuthority(), observer);
            return reply.ok() || (reply instanceof Reply.Response refusal && "member_exists".equals(refusal.code()));
        });
        node.start();
        node.await(
                "has joined",
                limit,
                () -> node.client().ready()
                        && (observer || founder.promote(node.id()).ok()));
        observers.addAndGet(observer ? 1 : 0);
    }

    /** The node with that id. */
    public NodeProcess node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + id));
    }

    /** All other nodes. */
    public List<NodeProcess> others(NodeProcess one) {
        return nodes.stream().filter(node -> node != one).toList();
    }

    /**
     * Waits until every process runs and reports that it is ready.
     *
     * @throws IllegalStateException when one exits, or is not ready in time; the message has the end of its log
     */
    public void awaitReady(Duration limit) {
        long start = System.nanoTime();
        for (NodeProcess node : nodes) {
            node.await("is ready", limit.minusNanos(System.nanoTime() - start), node.client()::ready);
        }
    }

    /** Waits until all nodes have the highest level that the members support. Before that, some writes may be refused. */
    public void awaitRaisedLevel(Duration limit) {
        Poll.until("the cluster's level is raised", limit, () -> nodes.stream().allMatch(LocalCluster::hasRaisedLevel));
    }

    private static boolean hasRaisedLevel(NodeProcess node) {
        return node.client().cluster().stream()
                .anyMatch(view -> view.members().stream().anyMatch(member -> member.level() == view.level()));
    }

    /**
     * The node that reports that it is the leader, with the highest term if there are several; empty when there is
     * none.
     */
    public Optional<NodeProcess> leader() {
        return nodes.stream()
                .filter(NodeProcess::responsive)
                .flatMap(node -> node.client().cluster().stream().filter(view -> view.isLedBy(node.id())))
                .max(Comparator.comparingLong(ClusterView::term))
                .map(view -> node(String.valueOf(view.leader())));
    }

    /** Waits for a leader whose process runs. */
    public NodeProcess awaitLeader(Duration limit) {
        return awaitLeader(limit, NodeProcess::responsive);
    }

    /** Waits for a leader that satisfies the predicate. */
    public NodeProcess awaitLeader(Duration limit, Predicate<NodeProcess> accepted) {
        return Poll.untilPresent("a leader of " + nodes, limit, () -> leader().filter(accepted));
    }

    /** Transfers the leadership, and waits until another node is the leader. */
    public void moveLeader(Duration limit) {
        NodeProcess old = awaitLeader(limit);
        NodeProcess next = others(old).get(0);
        Poll.until("another node leads than " + old, limit, () -> {
            Optional<NodeProcess> leader = leader();
            leader.filter(old::equals)
                    .ifPresent(node ->
                            node.client().transferLeader(next.requireAlive().id()));
            return leader.filter(node -> node != old).isPresent();
        });
    }

    /** Sends SIGKILL to all processes at once, also to frozen ones. */
    public void killAll() {
        nodes.parallelStream().filter(NodeProcess::alive).forEach(NodeProcess::kill9);
    }

    /** Starts every node that does not run. */
    public void startAll() {
        nodes.stream().filter(node -> !node.alive()).forEach(NodeProcess::start);
    }

    @Override
    public void close() {
        release();
        clientThreads.shutdownNow();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }

    private void release() {
        killAll();
        nodes.forEach(node -> node.disk().ifPresent(Disk::unmount));
        if (namespaces != null) {
            namespaces.close();
        }
    }

    public static void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static Thread daemon(Runnable work) {
        Thread thread = new Thread(work, "kv-client");
        thread.setDaemon(true);
        return thread;
    }
}
