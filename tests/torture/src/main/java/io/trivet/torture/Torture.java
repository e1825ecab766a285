package io.trivet.torture;

import io.trivet.torture.cluster.Distance;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.fault.FaultPlan;
import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.ToolCommand;
import io.trivet.torture.options.UsageException;
import io.trivet.torture.prelude.Prelude;
import io.trivet.torture.prelude.Restore;
import io.trivet.torture.prelude.Takeover;
import io.trivet.torture.prelude.Upgrade;
import io.trivet.torture.takeover.TakeoverCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/torture}: its options, which a {@link TortureRun} reads. */
@Command(
        name = "bin/torture",
        description = "Injects faults into its own cluster under load and checks every response.",
        subcommands = {CheckCommand.class, TakeoverCommand.class},
        footer = "Exit code: 0 all checks passed, 1 a violation was found, 2 it could not run.")
public final class Torture implements ToolCommand {

    private static final String RESTORE = "restore";
    private static final String TAKEOVER = "takeover";
    private static final String NO_FAULTS = "none";
    private static final int VOTERS = 3;

    /** Selects the random generator for the distance, as a client's number does for its steps. */
    private static final int DISTANCE = 8002;

    @Option(names = "--seconds", paramLabel = "1..86400", description = "how long the load and the faults last")
    Duration length = Duration.ofSeconds(60);

    @Option(names = "--seed", paramLabel = "0..", description = "of the faults and the operations; random by default")
    long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(names = "--nodes", paramLabel = "1..9", description = "how many nodes; 3 by default")
    int nodes;

    @Option(
            names = "--observers",
            paramLabel = "0..8",
            description = "how many of them never vote; 0 by default. The first of these loses a tenth of its packets")
    int observers = -1;

    @Option(
            names = "--clients",
            paramLabel = "1..1000",
            description = "how many clients, each with one request at a time")
    int clients = 8;

    @Option(
            names = "--faults",
            paramLabel = "KIND",
            split = ",",
            completionCandidates = Kinds.class,
            description = "${COMPLETION-CANDIDATES}; all by default")
    List<String> faults = FaultChoice.names();

    @Option(names = "--at-once", paramLabel = "1.." + FaultPlan.LANES, description = "how many faults may overlap")
    int atOnce = FaultPlan.LANES;

    @Option(
            names = "--round-trip",
            paramLabel = "0..400",
            description = "milliseconds between any two nodes; the election timeout is at least ten times that")
    private int roundTripMillis;

    @Option(
            names = "--distance",
            description =
                    "round trips of 1, 20 or 60 ms, between all nodes or to one, and syncs of 1 to 5 ms, by the seed")
    private boolean drawsDistance;

    @Option(names = "--tls", description = "the nodes use TLS, for peers and clients")
    boolean tls;

    @Option(names = "--tokens", description = "the nodes require tokens")
    boolean tokens;

    @Option(names = "--etcd", description = "half of the clients use etcd's API, on the same keys")
    boolean etcd;

    @Option(
            names = "--archive",
            description = "trivet archive runs with faults of its own, and its extracts are compared with the cluster")
    boolean archive;

    @Option(names = "--no-archive", description = "leaves that out of --everything")
    private boolean noArchive;

    @Option(
            names = "--everything",
            description =
                    "TLS, tokens, etcd's API and the archive, one observer more, etcd's compaction, member changes and restarts in a"
                            + " quiet moment. The run fails unless it has used each")
    boolean everything;

    @Option(names = "--after", paramLabel = RESTORE + "|" + TAKEOVER, description = "the same after one of these")
    private String after = "";

    @Option(
            names = "--upgrade-from",
            paramLabel = "DIR",
            description = "the same after a rolling upgrade under load; DIR is a built checkout of the last release")
    private @Nullable Path upgradeFrom;

    @Option(
            names = "--hold-level",
            description = "with --upgrade-from: the cluster keeps that release's level until the faults are over")
    boolean holdLevel;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "for the history, report.html and the nodes' directories; data/torture/seed-N by default")
    private @Nullable Path report;

    /** The values of {@code --faults}. */
    static final class Kinds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.concat(Stream.of(NO_FAULTS), FaultChoice.names().stream())
                    .iterator();
        }
    }

    Torture() {}

    /** Runs a command line and exits with its code. */
    public static void main(String[] arguments) {
        try {
            System.exit(CommandLines.run(new Torture(), List.of(arguments), System.out, System.err));
        } catch (OutOfMemoryError e) {
            System.err.println("torture: out of memory; TRIVET_TORTURE_OPTS=-Xmx8g gives it more");
            System.exit(CANNOT_RUN);
        }
    }

    @Override
    public void complete() {
        upgradeFrom = upgradeFrom == null ? null : upgradeFrom.toAbsolutePath();
        everything |= !after.isEmpty() || upgradeFrom != null;
        tls |= everything;
        tokens |= everything;
        etcd |= everything;
        archive = (archive || everything) && !noArchive;
        if (observers < 0) {
            observers = everything ? 1 : 0;
        }
        nodes = nodes == 0 ? VOTERS + (everything ? observers : 0) : nodes;
        faults = faults.equals(List.of(NO_FAULTS)) ? List.of() : faults;
        if (faults.contains(NO_FAULTS)) {
            throw new UsageException("--faults takes either none or kinds of faults");
        } else if (everything && (observers == 0 || nodes - observers < VOTERS || clients < 2)) {
            throw new UsageException("--everything needs at least three voters, one observer and two clients");
        } else if (holdLevel && upgradeFrom == null) {
            throw new UsageException("--hold-level needs --upgrade-from, with a release of a lower level");
        } else if (!after.isEmpty() && upgradeFrom != null) {
            throw new UsageException("--after and --upgrade-from exclude each other");
        } else if (drawsDistance && roundTripMillis > 0) {
            throw new UsageException("--distance and --round-trip exclude each other");
        } else if (observers >= nodes) {
            throw new UsageException("--observers takes less than --nodes, so that some vote");
        }
    }

    @Override
    public int run(PrintStream out) throws IOException {
        return new TortureRun(this, out).run().holds() ? CORRECT : VIOLATION;
    }

    /** The directory for the history, the report and the nodes' logs. */
    Path report() {
        return ProjectRoot.output(report, "torture/seed-" + seed);
    }

    /** What precedes the faults, if anything. */
    Optional<Prelude> prelude() {
        return switch (after) {
            case RESTORE -> Optional.of(new Restore());
            case TAKEOVER -> Optional.of(new Takeover());
            default -> Optional.ofNullable(upgradeFrom).map(old -> new Upgrade(new ProjectRoot(old), holdLevel));
        };
    }

    /** Whether the prelude results in a new cluster incarnation. */
    boolean hasSuccessor() {
        return !after.isEmpty();
    }

    /** The steady delays of links and disks. */
    Distance distance() {
        return drawsDistance
                ? Distance.draw(random(DISTANCE), nodes)
                : Distance.ofRoundTrip(Duration.ofMillis(roundTripMillis));
    }

    /** The random generator for a client's steps. */
    Random random(int client) {
        return new Random(seed * 1_000_003L + client);
    }

    /** The command line that repeats this run. */
    String command() {
        return "bin/torture --seconds " + length.toSeconds() + " --seed " + seed + " --nodes " + nodes
                + (observers > 0 ? " --observers " + observers : "") + " --clients " + clients + " --faults "
                + (faults.isEmpty() ? NO_FAULTS : String.join(",", faults))
                + " --at-once " + atOnce + (roundTripMillis > 0 ? " --round-trip " + roundTripMillis : "")
                + (drawsDistance ? " --distance" : "") + features();
    }

    private String features() {
        if (!everything) {
            return (tls ? " --tls" : "")
                    + (tokens ? " --tokens" : "")
                    + (etcd ? " --etcd" : "")
                    + (archive ? " --archive" : "");
        }
        return " --everything" + (archive ? "" : " --no-archive") + (after.isEmpty() ? "" : " --after " + after)
                + (upgradeFrom == null ? "" : " --upgrade-from " + upgradeFrom) + (holdLevel ? " --hold-level" : "");
    }
}
