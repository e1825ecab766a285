package io.trivet.bench.load.pair;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.SlowSync;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.options.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A program to compare.
 *
 * @param name as on the command line
 * @param root of a checkout or package of Trivet; null for etcd
 */
record Build(String name, @Nullable ProjectRoot root) {
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);

    /** @throws UsageException unless the name is {@code etcd}, a checkout or an unpacked package */
    static Build named(String name) {
        if (name.equals("etcd")) {
            return new Build(name, null);
        }
        ProjectRoot root = new ProjectRoot(Path.of(name).toAbsolutePath());
        if (!Files.isExecutable(root.launcher())) {
            throw new UsageException(name + " has no bin/trivet: name a checkout, an unpacked package, or etcd");
        }
        return new Build(name, root);
    }

    /**
     * Returns the program's version. A checkout first builds and trains itself if it has to.
     *
     * @throws IllegalStateException when it cannot run
     */
    String prepare() {
        if (root == null) {
            EtcdCluster.requireInstalled();
            return Tool.system("etcd", "--version").lines().findFirst().orElse(name);
        }
        Map<String, String> environment = Map.of("TRIVET_BUILD", System.getenv().getOrDefault("TRIVET_BUILD", ""));
        return Tool.run(BUILD_TIMEOUT, environment, List.of(root.launcher().toString(), "--version"))
                .checked()
                .output()
                .strip();
    }

    /** Starts members below a directory. Their packets are not delayed yet. */
    GrpcTarget start(Path directory, Machines machines) {
        List<String> wrapper = SlowSync.wrapper(machines.syncDelay());
        return root == null
                ? EtcdCluster.start(directory, machines.count(), wrapper, machines.areApart())
                : TrivetCluster.start(directory, machines.count(), root, wrapper, machines.areApart());
    }
}
