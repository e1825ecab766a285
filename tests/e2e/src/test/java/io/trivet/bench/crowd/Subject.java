package io.trivet.bench.crowd;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.it.Release;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A system under test. {@code -Dtrivet.system} selects one by name. */
enum Subject {
    BUILD("build"),
    ETCD("etcd"),
    RELEASE("release");

    /** What one of these serves with default settings, this build must serve. */
    static final List<Subject> ORACLES = List.of(ETCD, RELEASE);

    private final String label;

    Subject(String label) {
        this.label = label;
    }

    static Subject selected() {
        String label = System.getProperty("trivet.system", BUILD.label);
        return Stream.of(values())
                .filter(subject -> subject.label.equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("trivet.system must be one of " + List.of(values())));
    }

    boolean hasHttpApi() {
        return this != ETCD;
    }

    /**
     * Starts a cluster, and waits until it serves.
     *
     * @param spec etcd takes only its name and its number of nodes
     * @param syncDelay added to each sync
     */
    Deployment start(ClusterSpec spec, Duration syncDelay) {
        // Each subject has its own directory, so that an oracle does not delete this build's logs.
        ClusterSpec named = new ClusterSpec(
                spec.name() + "-" + name().toLowerCase(Locale.ROOT),
                spec.nodes(),
                spec.javaOptions(),
                spec.settings(),
                spec.own(),
                spec.preloads(),
                spec.tls());
        Deployment deployment = switch (this) {
            case BUILD -> new TrivetDeployment(ProjectRoot.find(), named);
            case ETCD -> new EtcdDeployment(named);
            case RELEASE -> new TrivetDeployment(Release.LAST.build(), named);
        };
        try {
            deployment.start(syncDelay);
            return deployment;
        } catch (RuntimeException e) {
            deployment.close();
            throw e;
        }
    }

    @Override
    public String toString() {
        return label;
    }
}
