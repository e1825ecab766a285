package io.trivet.torture.takeover;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.options.ToolCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/torture takeover}. */
@Command(
        name = "takeover",
        description = {
            "Loses a site under load, lets the other take over, and checks what is lost.",
            "It runs with tokens. The surviving nodes join just before the loss, and the lost ones return one by one."
        })
public final class TakeoverCommand implements ToolCommand {

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long the load lasts before the loss")
    private Duration length = Duration.ofSeconds(20);

    @Option(names = "--seed", paramLabel = "0..", description = "of the operations and the kills; random by default")
    private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(
            names = "--one-site",
            description = "two of three voters are lost, instead of three voters with three observers 20 ms away")
    private boolean oneSite;

    @Option(
            names = "--kills",
            paramLabel = "0..100",
            description = "how often the command and surviving nodes are killed during the takeover")
    private int kills;

    @Option(
            names = "--loss",
            paramLabel = "0..3600",
            description = "how many seconds of acknowledged writes may be lost")
    private Duration loss = Duration.ofSeconds(1);

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "for the histories and the nodes' directories; data/torture/takeover-N by default")
    private @Nullable Path report;

    @Override
    public int run(PrintStream out) throws IOException {
        Path directory = ProjectRoot.output(report, "torture/takeover-" + seed);
        out.println(command());
        Function<Integer, ClusterSpec> spec =
                nodes -> ClusterSpec.asShipped("nodes", nodes).withTokens();
        try (Sites sites = oneSite ? Sites.one(directory, spec) : Sites.two(directory, spec)) {
            TakeoverRun run = new TakeoverRun(sites, length, seed, kills, loss, directory);
            run.loseAndTakeOver(
                    node -> out.print(sites.takeOver(node).checked().output().indent(4)));
            List<String> violations = run.check();
            violations.forEach(out::println);
            out.println(violations.isEmpty() ? "every check holds" : "VIOLATION; repeat it with " + command());
            return violations.isEmpty() ? CORRECT : VIOLATION;
        }
    }

    /** The command line that repeats this run. */
    private String command() {
        return "bin/torture takeover --seconds " + length.toSeconds() + " --seed " + seed
                + (oneSite ? " --one-site" : "") + " --kills " + kills + " --loss " + loss.toSeconds();
    }
}
