package io.trivet.server;

import io.trivet.server.RawHttp.Answer;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.http.ApiDescription;
import io.trivet.server.service.LogLevels;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A cluster of one in this process, with a data folder of the test's. Its requests have as long as the tests wait for an answer. */
final class TestNode implements AutoCloseable {
    private static final HttpClient CLIENT = TestTls.client();

    private static final List<String> SETTINGS = List.of(
            "raft.election_timeout=200ms",
            "raft.freshness_probe_interval=100ms",
            "storage.row_cache=1MiB",
            "limits.default_timeout=30s");

    private final AtomicReference<String> fatal = new AtomicReference<>();
    private final EmbeddedCluster cluster;
    private NodeConfig nodeConfig;

    /** @param overrides as for {@code --set} */
    TestNode(Path folder, String... overrides) throws Exception {
        this(folder, LogLevels.FIXED, overrides);
    }

    TestNode(Path folder, LogLevels levels, String... overrides) throws Exception {
        this(folder, levels, 1, Heap.UNMEASURED, overrides);
    }

    private TestNode(Path folder, LogLevels levels, int heapShares, Heap heap, String... overrides) throws Exception {
        Path data = Files.createDirectories(folder).resolve("data");
        Host host = new Host((message, cause) -> fatal.set(message), Supervisor.NONE, levels, heapShares, heap);
        cluster = new EmbeddedCluster("test", id -> data, FreePorts::one, host);
        nodeConfig = load(overrides);
        start();
    }

    /**
     * A node that is ready and has the newest level. Raising the level takes a revision, so from here on only the tests' writes do. This
     * may take half a second longer than {@link #awaitReady}.
     */
    static TestNode settled(Path folder, String... overrides) throws Exception {
        return new TestNode(folder, overrides).after(EmbeddedCluster::awaitSettled);
    }

    /** A settled node that budgets for about this much heap. */
    static TestNode withHeapShare(Path folder, long bytes) throws Exception {
        int shares = (int) Math.max(1, Runtime.getRuntime().maxMemory() / bytes);
        return new TestNode(folder, LogLevels.FIXED, shares, Heap.UNMEASURED).after(EmbeddedCluster::awaitSettled);
    }

    /** A settled node that is told how full its heap is. */
    static TestNode withHeap(Path folder, Heap heap) throws Exception {
        return new TestNode(folder, LogLevels.FIXED, 1, heap).after(EmbeddedCluster::awaitSettled);
    }

    /** A node that serves linearizable reads. */
    static TestNode ready(Path folder, String... overrides) throws Exception {
        return new TestNode(folder, overrides).after(EmbeddedCluster::awaitReady);
    }

    private TestNode after(Consumer<EmbeddedCluster> wait) {
        try {
            wait.accept(cluster);
            return this;
        } catch (RuntimeException e) {
            abandon();
            throw e;
        }
    }

    private NodeConfig load(String... overrides) throws Exception {
        return cluster.configure(
                "solo", List.of("solo"), TestTls.overrides(configFile().getParent(), SETTINGS, List.of(overrides)));
    }

    void start() throws Exception {
        cluster.start(nodeConfig).awaitStart();
    }

    /** Starts without waiting, and as it would after a stop. */
    void restart() throws Exception {
        cluster.close();
        start();
    }

    /** Restarts it with other settings, for a test that could not prepare itself with them. */
    void restartWith(String... overrides) throws Exception {
        nodeConfig = load(overrides);
        restart();
        awaitReady();
    }

    /** Starts from the files as they were before the stop, which is what a crash would have left. */
    void crashAndRestart() throws Exception {
        Path data = nodeConfig.dataDir();
        Path image = crashImage();
        cluster.close();
        deleteTree(data);
        Files.move(image, data);
        start();
    }

    /** Copies the files as they are, which is what a kill -9 would leave, to a folder beside the node's. */
    Path crashImage() throws IOException {
        Path image = nodeConfig.dataDir().resolveSibling("image");
        copyAsCrashed(nodeConfig.dataDir(), image);
        return image;
    }

    /** The file that the node was configured from. */
    Path configFile() {
        return cluster.configFile("solo");
    }

    /** Copies the files of a node that runs, all as of one moment: a snapshot may come or go meanwhile. */
    static void copyAsCrashed(Path live, Path copy) throws IOException {
        Path applied = Path.of("raft/meta/applied"); // it must not be ahead of the log's copy
        byte[] before = Files.exists(live.resolve(applied)) ? Files.readAllBytes(live.resolve(applied)) : new byte[0];
        while (!tryCopy(live, copy)) {
            deleteTree(copy);
        }
        if (Files.exists(copy.resolve(applied))) {
            Files.write(copy.resolve(applied), before);
        }
    }

    private static boolean tryCopy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try {
            List<Path> before = tree(from);
            for (Path path : before) {
                Path target = to.resolve(from.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target);
                }
            }
            return before.equals(tree(from));
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }

    private static List<Path> tree(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.toList();
        }
    }

    /** Zeroes a stopped node's short log from the record with a text on. No checksum shows that. */
    static void cutLogAt(Path data, String text) throws IOException {
        Path file = data.resolve("raft/log/0000000001.segment");
        byte[] log = Files.readAllBytes(file);
        int found = new String(log, StandardCharsets.ISO_8859_1).indexOf(text);
        int record = 0;
        for (int next = 0; next <= found; next += 28 + ((ByteBuffer.wrap(log).getInt(next + 12) + 3) & ~3)) {
            record = next; // its header has 28 bytes, and gives the length of its padded data
        }
        Arrays.fill(log, record, log.length, (byte) 0);
        Files.write(file, log);
    }

    static void deleteTree(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Why the node would have ended its process, null when it would not. */
    String fatal() {
        return fatal.get();
    }

    /** Stops a node that would have ended its process. */
    void abandon() {
        cluster.close();
    }

    NodeConfig config() {
        return nodeConfig;
    }

    int port() {
        return nodeConfig.http().listen().port();
    }

    URI uri(String path) {
        return URI.create(TestTls.SCHEME + "://127.0.0.1:" + port() + path);
    }

    /** Sends a request and waits for the answer, which has to be as {@code openapi.json} says. */
    HttpResponse<String> send(String method, String path, String body, String... headers) {
        return sending(method, path, body, headers).join();
    }

    /** The status of what {@link #send} returns. */
    int status(String method, String path, String body, String... headers) {
        return send(method, path, body, headers).statusCode();
    }

    /** @param body null for none */
    CompletableFuture<HttpResponse<String>> sending(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(path))
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return CLIENT.sendAsync(request.build(), BodyHandlers.ofString()).thenApply(answer -> {
            ApiDescription.check(body, answer);
            return answer;
        });
    }

    /** Blocks until the node serves linearizable reads. */
    void awaitReady() throws Exception {
        cluster.awaitReady();
    }

    /** Blocks until the cluster has a level. */
    void awaitLevel(int level) throws Exception {
        await("/v1/cluster", answer -> answer.text().contains("\"level\":" + level + ",\"members\""));
    }

    /** The value of a sample, whose name includes its labels. */
    double metric(String name) {
        return send("GET", "/metrics", null)
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    /** Blocks until the metrics have this line. The request for them counts as one in flight. */
    void awaitMetric(String line) throws Exception {
        await("/metrics", answer -> answer.text().contains("\n" + line + "\n"));
    }

    private void await(String path, Predicate<Answer> expected) throws Exception {
        AtomicReference<Answer> last = new AtomicReference<>();
        try {
            Poll.until(() -> {
                last.set(get(path));
                return expected.test(last.get());
            });
        } catch (IllegalStateException late) {
            throw new AssertionError(path + " still answers: " + last.get().text(), late);
        }
    }

    private Answer get(String path) throws Exception {
        return RawHttp.exchange(port(), "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    }

    @Override
    public void close() {
        cluster.close();
        if (fatal.get() != null) {
            throw new AssertionError("the node would have ended itself: " + fatal.get());
        }
    }
}
