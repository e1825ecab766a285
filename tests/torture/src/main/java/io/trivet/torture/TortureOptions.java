package io.trivet.torture;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.fault.FaultPlan;
import io.trivet.torture.options.Arguments;
import io.trivet.torture.options.UsageException;
import io.trivet.torture.prelude.Prelude;
import io.trivet.torture.prelude.Restore;
import io.trivet.torture.prelude.Takeover;
import io.trivet.torture.prelude.Upgrade;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
 * @param everything whether it also compacts, changes members and restarts in a quiet moment, and must have used each feature
 * @param after what precedes the faults: {@code restore}, {@code takeover}, or empty for neither
 * @param upgradeFrom a built checkout of the earlier release that forms the cluster; empty for no upgrade
 * @param holdLevel whether the upgraded cluster keeps that release's level during the faults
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
        boolean everything,
        String after,
        Optional<Path> upgradeFrom,
        boolean holdLevel,
        Path report) {

    private static final String RESTORE = "restore";
    private static final String TAKEOVER = "takeover";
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
        int nodes = 0;
        int observers = -1;
        int clients = DEFAULT_CLIENTS;
        List<String> faults = kinds;
        int atOnce = FaultPlan.LANES;
        boolean tls = false;
        boolean tokens = false;
        boolean etcd = false;
        boolean everything = false;
        String after = "";
        Optional<Path> upgradeFrom = Optional.empty();
        boolean holdLevel = false;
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
                case "--everything" -> everything = true;
                case "--after" -> after = words.oneOf(List.of(RESTORE, TAKEOVER));
                case "--upgrade-from" ->
                    upgradeFrom = Optional.of(Path.of(words.value()).toAbsolutePath());
                case "--hold-level" -> holdLevel = true;
                case "--report" -> report = Path.of(words.value()).toAbsolutePath();
                default -> throw words.unknown();
            }
        }
        everything |= !after.isEmpty() || upgradeFrom.isPresent();
        if (observers < 0) {
            observers = everything ? 1 : 0;
        }
        nodes = nodes == 0 ? DEFAULT_NODES + (everything ? observers : 0) : nodes;
        if (everything && (observers == 0 || nodes - observers < DEFAULT_NODES || clients < 2)) {
            throw new UsageException("--everything needs at least three voters, one observer and two clients");
        } else if (holdLevel && upgradeFrom.isEmpty()) {
            throw new UsageException("--hold-level needs --upgrade-from, with a release of a lower level");
        } else if (!after.isEmpty() && upgradeFrom.isPresent()) {
            throw new UsageException("--after and --upgrade-from exclude each other");
        } else if (observers >= nodes) {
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
                tls || everything,
                tokens || everything,
                etcd || everything,
                everything,
                after,
                upgradeFrom,
                holdLevel,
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

    /** What precedes the faults, if anything. */
    Optional<Prelude> prelude() {
        return switch (after) {
            case RESTORE -> Optional.of(new Restore());
            case TAKEOVER -> Optional.of(new Takeover());
            default -> upgradeFrom.map(old -> new Upgrade(new ProjectRoot(old), holdLevel));
        };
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
                + " --at-once " + atOnce + features();
    }

    private String features() {
        if (!everything) {
            return (tls ? " --tls" : "") + (tokens ? " --tokens" : "") + (etcd ? " --etcd" : "");
        }
        return " --everything" + (after.isEmpty() ? "" : " --after " + after)
                + upgradeFrom.map(old -> " --upgrade-from " + old).orElse("") + (holdLevel ? " --hold-level" : "");
    }
}
