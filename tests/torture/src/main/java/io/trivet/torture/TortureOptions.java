package io.trivet.torture;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.fault.FaultPlan;
import io.trivet.torture.options.Arguments;
import io.trivet.torture.options.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The options of {@code bin/torture}.
 *
 * @param length how long the load and the faults last
 * @param seed of the faults and the operations
 * @param nodes how many nodes the cluster has
 * @param observers how many of them never vote
 * @param clients how many clients, each with one call at a time
 * @param faults the names of the kinds of faults
 * @param atOnce how many faults may overlap
 * @param tls whether the nodes speak TLS
 * @param tokens whether they ask for tokens
 * @param etcd whether half of the clients speak etcd's API
 * @param report the folder for the history, the report and the nodes' logs
 */
record TortureOptions(
        Duration length,
        long seed,
        int nodes,
        int observers,
        int clients,
        List<String> faults,
        int atOnce,
        boolean tls,
        boolean tokens,
        boolean etcd,
        Path report) {

    private static final int DEFAULT_SECONDS = 60;
    private static final int DEFAULT_NODES = 3;
    private static final int DEFAULT_CLIENTS = 8;
    private static final int LONGEST_SECONDS = 86_400;
    private static final int MOST_NODES = 9;
    private static final int MOST_CLIENTS = 1_000;

    /**
     * Parses a command line.
     *
     * @param kinds the names of all faults; they are the default
     * @throws UsageException that says what is wrong, in one sentence
     */
    static TortureOptions parse(List<String> arguments, List<String> kinds) throws UsageException {
        int seconds = DEFAULT_SECONDS;
        long seed = ThreadLocalRandom.current().nextInt(1_000_000);
        int nodes = DEFAULT_NODES;
        int observers = 0;
        int clients = DEFAULT_CLIENTS;
        List<String> faults = kinds;
        int atOnce = FaultPlan.LANES;
        boolean tls = false;
        boolean tokens = false;
        boolean etcd = false;
        Path report = null;
        Arguments words = new Arguments(arguments);
        while (words.more()) {
            switch (words.option()) {
                case "--seconds" -> seconds = words.integer(1, LONGEST_SECONDS);
                case "--seed" -> seed = words.number(0, Long.MAX_VALUE);
                case "--nodes" -> nodes = words.integer(1, MOST_NODES);
                case "--observers" -> observers = words.integer(0, MOST_NODES - 1);
                case "--clients" -> clients = words.integer(1, MOST_CLIENTS);
                case "--faults" -> faults = faults(words.value(), kinds);
                case "--at-once" -> atOnce = words.integer(1, FaultPlan.LANES);
                case "--tls" -> tls = true;
                case "--tokens" -> tokens = true;
                case "--etcd" -> etcd = true;
                case "--report" -> report = Path.of(words.value()).toAbsolutePath();
                default -> throw words.unknown();
            }
        }
        if (observers >= nodes) {
            throw new UsageException("--observers takes less than --nodes, so that some vote");
        }
        Path folder = report != null ? report : ProjectRoot.find().folder().resolve("data/torture/seed-" + seed);
        return new TortureOptions(
                Duration.ofSeconds(seconds),
                seed,
                nodes,
                observers,
                clients,
                List.copyOf(faults),
                atOnce,
                tls,
                tokens,
                etcd,
                folder);
    }

    private static List<String> faults(String names, List<String> kinds) throws UsageException {
        if (names.equals("none")) {
            return List.of();
        }
        List<String> faults = List.of(names.split(",", -1));
        for (String fault : faults) {
            if (!kinds.contains(fault)) {
                throw new UsageException(
                        "there is no fault " + fault + "; there are none, " + String.join(", ", kinds));
            }
        }
        return faults;
    }

    /** What a client draws its steps from. */
    Random random(int client) {
        return new Random(seed * 1_000_003L + client);
    }

    /** The command line that repeats this run. */
    String command() {
        return "bin/torture --seconds " + length.toSeconds() + " --seed " + seed + " --nodes " + nodes
                + (observers > 0 ? " --observers " + observers : "") + " --clients " + clients + " --faults "
                + (faults.isEmpty() ? "none" : String.join(",", faults))
                + " --at-once " + atOnce + (tls ? " --tls" : "") + (tokens ? " --tokens" : "")
                + (etcd ? " --etcd" : "");
    }
}
