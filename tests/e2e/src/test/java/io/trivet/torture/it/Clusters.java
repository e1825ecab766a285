package io.trivet.torture.it;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Starts the clusters of the tests, below {@code target/it} of this module. */
public final class Clusters {

    /** How long anything that must happen at last may take: a machine that is slow, or busy, is no failure. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The same for a program that runs a hundred others, or has to be built first. */
    public static final Duration LONG_PATIENCE = Duration.ofMinutes(10);

    /** Without the second compiler, a JVM that ends within seconds needs about half the CPU time. */
    public static final String QUICK_JVM = "-XX:TieredStopAtLevel=1";

    /** The same as variables for Maven. */
    public static final Map<String, String> QUICK_MAVEN = Map.of("MAVEN_OPTS", QUICK_JVM);

    private Clusters() {}

    /** A cluster whose nodes have not been started. */
    public static LocalCluster layOut(ClusterSpec spec) {
        return LocalCluster.layOut(Path.of("target", "it"), spec);
    }

    /** A cluster that is ready for every kind of request. */
    public static LocalCluster start(ClusterSpec spec) {
        LocalCluster cluster = layOut(spec);
        try {
            revive(cluster);
            cluster.awaitRaisedLevel(PATIENCE);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts the nodes that are down and waits until all are ready. */
    public static void revive(LocalCluster cluster) {
        cluster.startAll();
        cluster.awaitReady(PATIENCE);
    }
}
