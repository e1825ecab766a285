package io.trivet.torture;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.RecordCalls;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.expiry.ExpiringClient;
import io.trivet.torture.expiry.Lifetime;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.history.History;
import io.trivet.torture.lock.ElectionClient;
import io.trivet.torture.lock.Holding;
import io.trivet.torture.lock.JavaLockClient;
import io.trivet.torture.lock.LockClient;
import io.trivet.torture.multikey.Call;
import io.trivet.torture.multikey.MultiKeyClient;
import io.trivet.torture.multikey.Node;
import io.trivet.torture.multikey.Session;
import io.trivet.torture.quota.QuotaLoad;
import io.trivet.torture.recipe.CacheClient;
import io.trivet.torture.recipe.RegistrationClient;
import io.trivet.torture.watch.Watcher;
import io.trivet.torture.workload.Futures;
import io.trivet.torture.workload.RecordingClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The clients of a run, each on its own thread. */
final class Load implements AutoCloseable {

    /** Longer than the longest timeout of a step plus the time that a client waits after it. */
    private static final Duration TOKEN_LIMIT = Duration.ofSeconds(20);

    private static final int FIRST_PROBE = 1000;
    private static final int FIRST_READER = 2000;
    private static final int FIRST_MULTI_KEY = 3000;
    private static final int MULTI_KEY_CLIENTS = 3;
    private static final int FIRST_WATCHER = 4000;
    private static final int FIRST_EXPIRING = 5000;
    private static final int EXPIRING_CLIENTS = 2;
    private static final int FIRST_LOCK_CLIENT = 6000;
    private static final int LOCK_CLIENTS = 3;
    private static final int CANDIDATE = 6500;
    private static final int COMPACTOR = 7000;
    private static final int REQUIREMENT = 7500;
    private static final int QUOTA_READER = 9000;
    private static final int QUOTA_WRITERS = 2;
    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * How long a client waits for a response after the request's deadline. It is short, because a client that is stuck
     * at a frozen node measures nothing.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final int HTTP_THREADS = 2;

    /** The prefixes of the one filtered watcher. They include the faults' keys, so that it keeps up during a pause. */
    private static final List<String> SOME_PREFIXES = Stream.concat(
                    MultiKeyClient.PREFIXES.stream(), Stream.of(FaultRunner.KEYS))
            .toList();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ExecutorService httpThreads = Executors.newFixedThreadPool(HTTP_THREADS);
    private final List<Future<?>> clients = new ArrayList<>();
    private final List<Future<?>> watching = new ArrayList<>();
    private final Queue<Call> multiKeyCalls = new ConcurrentLinkedQueue<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<ExpiringClient> expiring = new ArrayList<>();
    private final List<LockClient> locking = new ArrayList<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final LongAdder etcdResponses = new LongAdder();
    private final List<Node> nodes;
    private final Compactor compactor;
    private final RequirementClient requirement;
    private final ElectionClient election;
    private final RegistrationClient registration;
    private final CacheClient cache;
    private final QuotaLoad quotas;
    private volatile boolean paused;
    private volatile boolean slowed;
    private volatile boolean stopped;
    private volatile boolean written;

    private Load(LocalCluster cluster, String token, Torture options, History history) {
        HttpClient http = KvClient.httpClient(httpThreads);
        nodes = cluster.nodes().stream()
                .map(node -> new Node(node.id(), new KvClient(http, node.http(), GRACE).with(token)))
                .toList();
        compactor =
                new Compactor(nodes.stream().map(Node::client).toList(), watchers, history, options.random(COMPACTOR));
        List<KvClient> asRoot = nodes.stream()
                .map(node -> node.client().with(ClusterSpec.ROOT_TOKEN))
                .toList();
        requirement = new RequirementClient(asRoot, history, options.random(REQUIREMENT));
        quotas = new QuotaLoad(
                options.tokens ? asRoot : nodes.stream().map(Node::client).toList(), options.tokens);
        List<URI> addresses = cluster.nodes().stream().map(NodeProcess::http).toList();
        Session candidate = new Session(CANDIDATE, nodes, multiKeyCalls, history);
        election = new ElectionClient(candidate, addresses, token, options.random(CANDIDATE), this::awaitTurn);
        registration = new RegistrationClient(addresses, token, history, this::awaitTurn);
        cache = new CacheClient(addresses, token, history, this::awaitTurn);
    }

    /**
     * Starts all clients: those of single keys, a writing and a reading probe for each node, the multi-key clients, the
     * watchers, the clients of expiring records, of locks and of quotas, and the Java client's recipes. Each group's numbers begin
     * at a multiple of 1000.
     */
    static Load start(LocalCluster cluster, Torture options, History history) {
        List<NodeProcess> nodes = cluster.nodes();

        String token = options.tokens ? token(nodes.get(0)) : "";
        Load load = new Load(cluster, token, options, history);
        List<Node> named = load.nodes;
        for (int i = 0; i < options.clients; i++) {
            // Every other client uses etcd's API, so each API sees what the other has written.
            boolean speaksEtcd = options.etcd && i % 2 == 1;
            List<RecordingClient> recorders = load.recorders(i, speaksEtcd, history);
            load.run(new TortureClient(new Steps(i, nodes.size(), options.random(i)), recorders, load::awaitTurn));
        }
        for (int i = 0; i < nodes.size(); i++) {
            List<RecordingClient> writers = load.recorders(FIRST_PROBE + i, false, history);
            List<RecordingClient> readers = load.recorders(FIRST_READER + i, false, history);
            load.run(new TortureClient(Probes.writes(i), writers, load::awaitTurn));
            load.run(new TortureClient(Probes.reads(i, nodes.size()), readers, load::awaitTurnToRead));
        }
        for (int i = FIRST_MULTI_KEY; i < FIRST_MULTI_KEY + MULTI_KEY_CLIENTS; i++) {
            Session session = new Session(i, named, load.multiKeyCalls, history);
            load.run(new MultiKeyClient(session, nodes.size(), options.random(i), load::awaitTurn));
        }
        for (int i = FIRST_EXPIRING; i < FIRST_EXPIRING + EXPIRING_CLIENTS; i++) {
            Session session = new Session(i, named, load.multiKeyCalls, history);
            load.expiring.add(new ExpiringClient(session, nodes.size(), options.random(i), load::awaitTurn));
        }
        load.expiring.forEach(load::run);
        for (int i = FIRST_LOCK_CLIENT; i < FIRST_LOCK_CLIENT + LOCK_CLIENTS; i++) {
            Session session = new Session(i, named, load.multiKeyCalls, history);
            load.locking.add(new LockClient(session, nodes.size(), options.random(i), load::awaitTurn));
        }
        List<URI> addresses = nodes.stream().map(NodeProcess::http).toList();
        for (boolean usesLease : List.of(false, true)) {
            int i = FIRST_LOCK_CLIENT + load.locking.size();
            Session session = new Session(i, named, load.multiKeyCalls, history);
            load.locking.add(
                    new JavaLockClient(session, addresses, token, usesLease, options.random(i), load::awaitTurn));
        }
        load.locking.add(load.election);
        load.locking.forEach(load::run);
        load.run(load.registration);
        load.run(load.cache);
        load.run(() -> load.quotas.read(options.random(QUOTA_READER), load::awaitTurn));
        for (int i = 1; i <= QUOTA_WRITERS; i++) {
            int writer = QUOTA_READER + i;
            load.run(() -> load.quotas.write("writer" + writer, options.random(writer), load::awaitTurn));
        }
        for (int i = 0; i <= nodes.size(); i++) {
            List<String> watched = i < nodes.size() ? List.of() : SOME_PREFIXES;
            load.watchers.add(new Watcher(
                    addresses, token, watched, options.random(FIRST_WATCHER + i), history, () -> load.written));
        }
        load.watchers.forEach(watcher -> load.watching.add(load.threads.submit(watcher)));
        if (options.everything) {
            load.run(() -> load.compactor.run(load::awaitTurn));
            load.run(() -> load.requirement.run(load::awaitTurn));
        }
        return load;
    }

    /** Begins or ends a pause of all clients but the watchers and the probes that read. */
    void pause(boolean pause) {
        paused = pause;
    }

    /** Runs a step during which each client pauses between its calls, which leaves the processors to the JVMs that start. */
    void slowDuring(Runnable step) {
        slowed = true;
        try {
            step.run();
        } finally {
            slowed = false;
        }
    }

    /** Whether every client that pauses has finished its last call. */
    boolean hasPaused() {
        return waiting.get() == clients.size() - nodes.size();
    }

    /** Blocks a client during a pause. Returns whether it is to stop. */
    private boolean awaitTurn() {
        if (paused) {
            waiting.incrementAndGet();
            while (paused && !stopped) {
                Poll.pause(PAUSE);
            }
            waiting.decrementAndGet();
        } else if (slowed) {
            Poll.pause(PAUSE);
        }
        return stopped;
    }

    /** Slows a client down during a pause, which leaves the processors to the nodes that restart. */
    private boolean awaitTurnToRead() {
        if (paused || slowed) {
            Poll.pause(PAUSE);
        }
        return stopped;
    }

    Compactor compactor() {
        return compactor;
    }

    QuotaLoad quotas() {
        return quotas;
    }

    /** How often the requirement of tokens was cleared or stored. */
    long requirementChanges() {
        return requirement.changes();
    }

    /** How many requests about single keys have succeeded with etcd's API. */
    long etcdResponses() {
        return etcdResponses.sum();
    }

    /** What the clients of the Java client's recipes have checked so far. */
    Map<String, Long> recipeChecks() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("comebacks of an election", election.comebacks());
        counts.put("recoveries of a registration", registration.recoveries());
        counts.put("comparisons of a cache", cache.comparisons());
        return counts;
    }

    /** Creates a token that may write all keys, and nothing else. */
    private static String token(NodeProcess node) {
        Object wanted = Map.of("allow", List.of(Map.of("access", "write", "prefix", "")));
        Reply made = node.client().createTokenAsync(wanted, TOKEN_LIMIT).join();
        if (made instanceof Reply.Response response && response.ok()) {
            return response.json().path("token").asText();
        }
        throw new IllegalStateException("there is no token for the clients: " + made);
    }

    /** The records and leases that the expiring clients have created. */
    List<Lifetime> expiring() {
        return expiring.stream().flatMap(client -> client.lifetimes().stream()).toList();
    }

    /** The locks that the lock clients were granted. */
    List<Holding> locking() {
        return locking.stream().flatMap(client -> client.holdings().stream()).toList();
    }

    /** The multi-key calls that have a response so far. */
    List<Call> multiKeyCalls() {
        return List.copyOf(multiKeyCalls);
    }

    private List<RecordingClient> recorders(int process, boolean speaksEtcd, History history) {
        List<RecordingClient> recorders = new ArrayList<>();
        for (Node node : nodes) {
            KvClient client = node.client();
            RecordCalls records = speaksEtcd ? client.byEtcdsApi(etcdResponses::increment) : client;
            recorders.add(new RecordingClient(process, node.name(), client, records, history));
        }
        return recorders;
    }

    private void run(Runnable client) {
        clients.add(threads.submit(client));
    }

    /**
     * Lets every client finish its call. The watchers continue until they have received every event.
     *
     * @throws IllegalStateException when a client has failed, or does not finish
     */
    void stop() {
        stopped = true;
        Futures.awaitStopped(clients);
        written = true;
    }

    /**
     * Waits until the watchers have received every event, and returns them: one for each node, and one more. The load
     * must have stopped.
     *
     * @throws IllegalStateException when one has failed, or does not finish
     */
    List<Watcher> watchers() {
        Futures.awaitStopped(watching);
        return watchers;
    }

    @Override
    public void close() {
        stopped = true;
        written = true;
        threads.shutdownNow();
        httpThreads.shutdownNow();
    }
}
