package io.trivet.server.cli.takeover;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Takeover;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.cli.sync.PlannedTakeover;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Settings;
import io.trivet.server.text.Text;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code trivet takeover}. */
@Command(
        name = "takeover",
        description = {
            "Disaster recovery: forms a new cluster from the surviving members after quorum is lost.",
            "It shows its plan and asks for confirmation. Writes that only the lost members have will be missing.",
            "With --planned, it switches a running cluster over to other voters, without data loss."
        })
public final class TakeoverCommand extends ClusterCommand {
    private final Terminal terminal;

    @Option(
            names = "--lost",
            paramLabel = "NAMES",
            description = "all unreachable members, such as node1,node2,node3; they are excluded permanently")
    private List<String> lost = List.of();

    @Option(names = "--yes", description = "skips the confirmation; needs --lost")
    private boolean yes;

    @Option(names = "--planned", description = "switches voters while the cluster is online; needs --voters")
    private boolean planned;

    @Option(
            names = "--voters",
            paramLabel = "NAMES",
            description = "the new voters, such as node4,node5,node6; all other members become observers")
    private List<String> voters = List.of();

    public TakeoverCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    protected void run() throws ClusterException, ConfigException, InterruptedException {
        if (planned && !lost.isEmpty()) {
            throw misuse("--planned loses no member, so it takes no --lost");
        } else if (planned == voters.isEmpty()) {
            throw misuse("--planned and --voters go together");
        } else if (planned) {
            moveVotes(names("--voters", voters));
        } else if (yes && lost.isEmpty()) {
            refuseWithoutNames();
        } else {
            takeOver(lost.isEmpty() ? null : names("--lost", lost));
        }
    }

    private void moveVotes(List<String> wanted) throws ClusterException, ConfigException, InterruptedException {
        if (wanted.size() > Settings.MAX_MEMBERS) {
            throw misuse("a cluster has at most " + Settings.MAX_MEMBERS + " members that vote");
        }
        try (TrivetClient client = endpoints.connect()) {
            new PlannedTakeover(client, wanted, this::print).run();
        }
    }

    /**
     * Rejects {@code --yes} without {@code --lost}. The cluster is asked first, because the error that a quorum still
     * responds is more useful.
     */
    private void refuseWithoutNames() throws ClusterException, ConfigException, InterruptedException {
        ParameterException mistake = misuse("--yes needs --lost with the names of the lost members");
        URI node;
        try {
            node = NodeChoice.of(endpoints);
        } catch (ClusterException e) {
            throw mistake;
        }
        try (TrivetClient client = endpoints.connectTo(node)) {
            new TakeoverCalls(node, client, this::print).requireNoQuorum();
        }
        throw mistake;
    }

    private void takeOver(@Nullable List<String> named) throws ClusterException, ConfigException, InterruptedException {
        URI node = NodeChoice.of(endpoints);
        try (TrivetClient client = endpoints.connectTo(node)) {
            TakeoverCalls calls = new TakeoverCalls(node, client, this::print);
            Takeover takeover = yes && named != null ? calls.takeOver(named) : calls.plan(named);
            TakeoverText.facts(takeover).forEach(this::print);
            if (takeover.id().isEmpty()) {
                new TakeoverPrompts(terminal.in(), this::print).require(takeover, named);
                takeover = calls.takeOver(takeover.lost());
            }
            print(TakeoverText.decided(takeover));
            TakeoverText.result(takeover, new NewCluster(endpoints, client, takeover).await())
                    .forEach(this::print);
        }
    }

    private List<String> names(String option, List<String> given) {
        List<String> names = MemberLists.parse(String.join(",", given));
        if (names.isEmpty()) {
            throw misuse(option + " names no member");
        }
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!seen.add(name)) {
                throw misuse(option + " names " + Text.line(name) + " twice");
            }
        }
        return names;
    }
}
