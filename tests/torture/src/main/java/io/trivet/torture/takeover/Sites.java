package io.trivet.torture.takeover;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A cluster whose quorum is going to be lost. Closing it kills all nodes.
 *
 * @param lost the nodes that are going to be lost
 * @param survivors the surviving nodes, which take over
 */
public record Sites(LocalCluster cluster, List<NodeProcess> lost, List<NodeProcess> survivors)
        implements AutoCloseable {

    /** The timeout for anything that must happen eventually. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration ROUND_TRIP = Duration.ofMillis(20);
    private static final int SITE = 3;

    /**
     * Starts three voters in network namespaces. Three observers, 20 ms away, join with {@link #complete}.
     *
     * @param spec creates the spec for a given number of nodes
     * @throws IllegalStateException when the machine does not permit it
     */
    public static Sites two(Path parent, Function<Integer, ClusterSpec> spec) {
        DelayLine.missing().ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
        return start(parent, spec.apply(2 * SITE).withOwn(Own.NETWORK), SITE);
    }

    /** Starts two voters. The third, which will survive, joins with {@link #complete}. */
    public static Sites one(Path parent, Function<Integer, ClusterSpec> spec) {
        return start(parent, spec.apply(SITE), SITE - 1);
    }

    private static Sites start(Path parent, ClusterSpec spec, int founders) {
        LocalCluster cluster = LocalCluster.layOut(parent, spec);
        try {
            List<NodeProcess> nodes = cluster.nodes();
            Sites sites = new Sites(cluster, nodes.subList(0, founders), nodes.subList(founders, nodes.size()));
            cluster.links().ifPresent(links -> links.delay(sites.lost, sites.survivors, ROUND_TRIP));
            cluster.form(founders, TIMEOUT);
            return sites;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Adds the nodes that will survive. No store has them on disk for some time. Does nothing the second time. */
    public void complete() {
        if (survivors.get(0).alive()) {
            return;
        }
        Optional<Links> links = cluster.links();
        survivors.forEach(node -> cluster.join(node, links.isPresent(), TIMEOUT));
        if (links.isPresent()) {
            Duration measured = links.get().roundTrip(lost.get(0), survivors.get(0));
            if (measured.compareTo(ROUND_TRIP) < 0) {
                throw new IllegalStateException("a round trip between the sites takes only " + measured);
            }
            System.out.println("  a round trip between the sites takes " + measured.toNanos() / 1000 + " us");
        }
    }

    /** Kills the lost nodes at once. */
    public void kill() {
        lost.parallelStream().forEach(NodeProcess::kill9);
    }

    /** The ids of the lost nodes, with commas between. */
    public String lostIds() {
        return lost.stream().map(NodeProcess::id).collect(Collectors.joining(","));
    }

    /** Runs {@code bin/trivet takeover} at a node. An interrupt kills the command. */
    public Tool takeOver(NodeProcess asked) {
        List<String> command = new ArrayList<>(List.of("bin/trivet", "takeover", "--yes", "--lost", lostIds()));
        command.addAll(asked.endpoint());
        return Tool.run(TIMEOUT, Map.of(), command);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
