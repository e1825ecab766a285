package io.trivet.torture.takeover;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * Begins a takeover, kills the command and some of the surviving nodes at a random moment, and starts the nodes again.
 */
final class Kills {

    /** About as long as the nodes need from the decision until they serve. */
    private static final int WINDOW_MILLIS = 1_500;

    private final Sites sites;
    private final Random random;
    private final ExecutorService threads;

    Kills(Sites sites, Random random, ExecutorService threads) {
        this.sites = sites;
        this.random = random;
        this.threads = threads;
    }

    /** Most of the command's time passes before anything is written, so three of four kills wait for the decision. */
    void once() {
        List<NodeProcess> nodes = new ArrayList<>(sites.survivors());
        NodeProcess asked = nodes.get(random.nextInt(nodes.size()));
        Collections.shuffle(nodes, random);
        List<NodeProcess> victims = nodes.subList(0, 1 + random.nextInt(nodes.size()));
        boolean waits = random.nextInt(4) > 0;
        double share = random.nextDouble();
        long millis = Math.round(share * share * WINDOW_MILLIS); // the first steps are the shortest

        Future<?> command = threads.submit(() -> sites.takeOver(asked));
        if (waits) {
            Poll.until(
                    "the takeover is decided",
                    Sites.TIMEOUT,
                    () -> command.isDone() || sites.survivors().stream().anyMatch(Kills::hasDecided));
        }
        Poll.pause(Duration.ofMillis(millis));
        victims.parallelStream().forEach(NodeProcess::kill9);
        command.cancel(true);
        System.out.println("  killed the command and " + victims + ", " + millis + " ms after "
                + (waits ? "the decision was seen" : "its start"));
        victims.forEach(NodeProcess::start);
        for (NodeProcess node : nodes) {
            node.await(
                    "answers again",
                    Sites.TIMEOUT,
                    () -> node.client().cluster().isPresent());
        }
    }

    private static boolean hasDecided(NodeProcess node) {
        return Unchecked.get(() -> Files.readString(node.dataDir().resolve("node.json")))
                .contains("\"takeover\"");
    }
}
