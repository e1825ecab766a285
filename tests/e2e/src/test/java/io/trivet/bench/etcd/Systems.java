package io.trivet.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.failover.Failure;
import io.trivet.junit.TrivetCluster;
import io.trivet.torture.it.InProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** The systems that a test compares. Closing it ends them. */
final class Systems implements AutoCloseable {

    private static final Path FOLDER = Path.of("target", "it");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Deque<Runnable> ends = new ArrayDeque<>();

    /**
     * One member of etcd; skips the test if etcd is not installed. With several, those that need not answer a transaction apply
     * its writes even if one of its ranges is refused.
     */
    Api etcd(String name) {
        assumeTrue(EtcdCluster.installed(), "etcd and etcdctl are not on the path");
        EtcdCluster cluster = EtcdCluster.layOut(FOLDER, name, 1);
        ends.push(cluster::close);
        cluster.startAll();
        cluster.awaitHealthy(PATIENCE);
        return api(cluster.endpoints());
    }

    /** Its scripts are long beside the revisions that it retains by number, and short beside {@code retention.min_age}. */
    Api trivet(int nodes) {
        TrivetCluster cluster =
                InProcess.cluster(nodes).set("retention.revisions", 4).start();
        ends.push(cluster::close);
        return api(InProcess.uris(cluster));
    }

    /** See {@link WithoutQuorum#served}. */
    static Map<String, String> etcdWithoutQuorum() {
        try (EtcdCluster cluster = EtcdCluster.layOut(FOLDER, "etcd-without-quorum", 3)) {
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            return WithoutQuorum.served(
                    cluster.endpoints(), () -> List.of(1, 2).forEach(member -> Failure.CRASH.strike(cluster, member)));
        }
    }

    static Map<String, String> trivetWithoutQuorum() {
        try (TrivetCluster cluster =
                TrivetCluster.nodes(3).set("raft.election_timeout", "2s").start()) {
            return WithoutQuorum.served(
                    InProcess.uris(cluster),
                    () -> List.of(1, 2)
                            .forEach(member -> cluster.nodes().get(member).stop()));
        }
    }

    private Api api(List<URI> nodes) {
        Api api = new Api(nodes);
        ends.push(api::close);
        return api;
    }

    @Override
    public void close() {
        ends.forEach(Runnable::run);
    }

    /** All scripts of {@code src/test/resources/etcd-calls}. */
    static List<Script> scripts() {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/etcd-calls"))) {
            List<Script> scripts = new ArrayList<>();
            for (Path file : files.sorted().toList()) {
                scripts.addAll(Script.read(file));
            }
            return scripts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A test for each script. */
    static Stream<DynamicTest> tests(Comparison comparison) {
        return scripts().stream()
                .map(script -> DynamicTest.dynamicTest(script.name(), () -> assertEquals("", comparison.run(script))));
    }

    /** Scripts of random calls; the failure has the calls that are needed for the first difference. */
    static void random(Comparison comparison, RandomCalls calls, int scripts) {
        for (int i = 0; i < scripts; i++) {
            Script script = calls.script(200);
            if (!comparison.run(script).isEmpty()) {
                Script needed = comparison.shortened(script);
                assertEquals("", Comparison.text(needed) + comparison.run(needed));
            }
        }
    }
}
