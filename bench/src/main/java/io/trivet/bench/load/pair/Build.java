package io.trivet.bench.load.pair;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.measure.Allocations;
import io.trivet.bench.load.measure.GoAllocations;
import io.trivet.bench.load.measure.JvmAllocations;
import io.trivet.bench.load.system.EtcdTarget;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.options.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A program to compare. */
sealed interface Build {
    /** How the command line names it. */
    String name();

    /**
     * Makes it ready to start, and returns its version.
     *
     * @throws IllegalStateException when it cannot run
     */
    String prepare();

    /** Starts some members below a directory, with these words before their command lines. */
    GrpcTarget start(Path directory, int members, List<String> wrapper);

    /** A counter for each member of a cluster that it has started. */
    List<Allocations> allocations(GrpcTarget cluster);

    /** @throws UsageException unless it is {@code etcd}, a checkout or an unpacked package */
    static Build named(String name) {
        if (name.equals("etcd")) {
            return new Etcd(name);
        }
        ProjectRoot root = new ProjectRoot(Path.of(name).toAbsolutePath());
        if (!Files.isExecutable(root.launcher())) {
            throw new UsageException(name + " has no bin/trivet: name a checkout, an unpacked package, or etcd");
        }
        return new Trivet(name, root);
    }

    record Trivet(String name, ProjectRoot root) implements Build {
        private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);

        /** A checkout builds and trains itself if it has to. */
        @Override
        public String prepare() {
            Map<String, String> environment =
                    Map.of("TRIVET_BUILD", System.getenv().getOrDefault("TRIVET_BUILD", ""));
            return Tool.run(BUILD_TIMEOUT, environment, List.of(root.launcher().toString(), "--version"))
                    .checked()
                    .output()
                    .strip();
        }

        @Override
        public GrpcTarget start(Path directory, int members, List<String> wrapper) {
            return TrivetCluster.start(directory, members, root, wrapper);
        }

        @Override
        public List<Allocations> allocations(GrpcTarget cluster) {
            return cluster.processes().values().stream()
                    .<Allocations>map(JvmAllocations::new)
                    .toList();
        }
    }

    record Etcd(String name) implements Build {
        @Override
        public String prepare() {
            EtcdCluster.requireInstalled();
            return Tool.system("etcd", "--version").lines().findFirst().orElse(name);
        }

        @Override
        public GrpcTarget start(Path directory, int members, List<String> wrapper) {
            return EtcdTarget.wrapped(directory, members, wrapper);
        }

        @Override
        public List<Allocations> allocations(GrpcTarget cluster) {
            return cluster.endpoints().stream()
                    .<Allocations>map(GoAllocations::new)
                    .toList();
        }
    }
}
