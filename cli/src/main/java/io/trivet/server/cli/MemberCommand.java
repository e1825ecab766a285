package io.trivet.server.cli;

import static io.trivet.server.cli.cluster.MemberProgress.loaded;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.cli.options.CommandGroup;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.sync.SyncCommand;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import io.trivet.server.text.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet member}: lists the members of the cluster, and changes them. */
@Command(
        name = "member",
        description = "Lists and changes the members of a running cluster.",
        subcommands = SyncCommand.class)
final class MemberCommand extends CommandGroup {

    private static final Duration WITHOUT_PROGRESS = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    static final class WaitOption {
        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                converter = FlagConverter.Wait.class,
                description =
                        "how long to wait for the member to catch up, or 0 not to wait; by default until it has made no progress for 10m")
        private @Nullable Duration time;
    }

    @Command(name = "list", description = "Lists the members.", mixinStandardHelpOptions = true)
    void list(
            @Mixin Endpoints endpoints,
            @Option(names = "--json", description = "prints one member per line, in the JSON of the HTTP API")
                    boolean isJson)
            throws ClusterException, ConfigException, IOException {
        ClusterStatus status;
        try (TrivetClient client = endpoints.connect()) {
            status = client.status();
        }
        if (isJson) {
            for (JsonNode member :
                    new ApiJson(endpoints, status.node()).get("/v1/cluster").path("members")) {
                print(ApiJson.line(member));
            }
        } else {
            printTable(status.members());
        }
    }

    private void printTable(List<Member> members) {
        String row = StatusCommand.column(members, Member::id, 16) + "%-12s "
                + StatusCommand.column(members, Member::raft, 22) + StatusCommand.column(members, Member::http, 22)
                + "%8s %9s%s";
        print(String.format(Locale.ROOT, row, "MEMBER", "ROLE", "RAFT", "HTTP", "LAG", "BEHIND", ""));
        for (Member member : members) {
            print(String.format(
                    Locale.ROOT,
                    row,
                    member.id(),
                    member.role(),
                    member.raft(),
                    member.http(),
                    StatusCommand.figure(member, member.lag()),
                    StatusCommand.behind(member),
                    member.totalBytes() > 0 ? "  loading, " + loaded(member) : ""));
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a member and waits until it has caught up and is a voter.",
                "Start its node with an empty data directory, before or after. Its configuration must list itself"
                        + " and at least one running member."
            },
            mixinStandardHelpOptions = true)
    void add(
            @Mixin Endpoints endpoints,
            @Mixin WaitOption waiting,
            @Parameters(paramLabel = "ID", description = "the name of the node") String id,
            @Option(names = "--raft", required = true, paramLabel = "HOST:PORT", description = "its raft address")
                    String raft,
            @Option(names = "--http", required = true, paramLabel = "HOST:PORT", description = "its http address")
                    String http,
            @Option(names = "--observer", description = "adds a non-voting replica") boolean observer)
            throws ClusterException, ConfigException, InterruptedException {
        try (TrivetClient client = endpoints.connect()) {
            addMember(client, id, raft, http, observer);
            awaitCaughtUp(client, waiting, id, observer);
        }
    }

    @Command(name = "promote", description = "Promotes an observer to a voter.", mixinStandardHelpOptions = true)
    void promote(
            @Mixin Endpoints endpoints,
            @Mixin WaitOption waiting,
            @Parameters(paramLabel = "ID", description = "the name of the node") String id)
            throws ClusterException, ConfigException, InterruptedException {
        try (TrivetClient client = endpoints.connect()) {
            change(id, "promoted", () -> client.promoteMember(id), MemberCommand::isSeenLater);
            awaitCaughtUp(client, waiting, id, false);
        }
    }

    @Command(
            name = "demote",
            description = "Demotes a voter to an observer, a non-voting replica.",
            mixinStandardHelpOptions = true)
    void demote(
            @Mixin Endpoints endpoints,
            @Mixin WaitOption waiting,
            @Parameters(paramLabel = "ID", description = "the name of the node") String id)
            throws ClusterException, ConfigException, InterruptedException {
        try (TrivetClient client = endpoints.connect()) {
            change(id, "demoted", () -> client.demoteMember(id), MemberCommand::isSeenLater);
            awaitCaughtUp(client, waiting, id, true);
        }
    }

    @Command(
            name = "remove",
            description = "Removes a member permanently. Its node exits, and its data directory cannot be reused.",
            mixinStandardHelpOptions = true)
    void remove(
            @Mixin Endpoints endpoints, @Parameters(paramLabel = "ID", description = "the name of the node") String id)
            throws ClusterException, ConfigException {
        try (TrivetClient client = endpoints.connect()) {
            removeMember(client, id);
        }
    }

    @Command(
            name = "replace",
            description = {
                "Removes a member and adds it again under the same name, for a node that has lost its data.",
                "Then start the node with an empty data directory. If the command is interrupted, it prints how to continue."
            },
            mixinStandardHelpOptions = true)
    void replace(
            @Mixin Endpoints endpoints,
            @Mixin WaitOption waiting,
            @Parameters(paramLabel = "ID", description = "the name of the node") String id,
            @Option(names = "--raft", paramLabel = "HOST:PORT", description = "a new raft address") @Nullable String raft,
            @Option(names = "--http", paramLabel = "HOST:PORT", description = "a new http address") @Nullable String http)
            throws ClusterException, ConfigException, InterruptedException {
        try (TrivetClient client = endpoints.connect()) {
            Optional<Member> member = member(client, id);
            String newRaft = raft != null ? raft : member.map(Member::raft).orElse("");
            String newHttp = http != null ? http : member.map(Member::http).orElse("");
            if (newRaft.isEmpty() || newHttp.isEmpty()) {
                throw new ClusterException("there is no member " + id
                        + "; if it has been removed already, name its addresses: "
                        + Installation.command("member add " + id)
                        + " --raft HOST:PORT --http HOST:PORT");
            }
            boolean observer = member.map(Member::observer).orElse(false);
            if (member.isPresent()) {
                removeMember(client, id);
            }
            try {
                addMember(client, id, newRaft, newHttp, observer);
            } catch (ClusterException | TrivetException e) {
                throw new ClusterException(Failures.sentence(e) + "; " + id
                        + " is removed, go on with: " + Installation.command("member add " + id) + " --raft " + newRaft
                        + " --http "
                        + newHttp + (observer ? " --observer" : ""));
            }
            awaitCaughtUp(client, waiting, id, observer);
        }
    }

    private void removeMember(TrivetClient client, String id) throws ClusterException {
        change(
                id,
                "removed",
                () -> client.removeMember(id),
                () -> member(client, id).isEmpty());
        print("removed " + id);
    }

    private void addMember(TrivetClient client, String id, String raft, String http, boolean observer)
            throws ClusterException {
        Runnable add = observer ? () -> client.addObserver(id, raft, http) : () -> client.addMember(id, raft, http);
        change(id, "added", add, () -> member(client, id).isPresent());
        print("added " + id + "; start its node with an empty data directory, if it does not run yet");
    }

    /** Accepts an unknown outcome of a role change, because {@link #awaitCaughtUp} then waits for the new role. */
    private static boolean isSeenLater() {
        return true;
    }

    /**
     * @param isShown whether the change is visible; called if the outcome is unknown. If no node shows the change, it
     *     may still have happened
     */
    private static void change(String id, String what, Runnable call, BooleanSupplier isShown) throws ClusterException {
        try {
            call.run();
        } catch (OutcomeUnknownException e) {
            if (!isShown.getAsBoolean()) {
                throw new ClusterException("it is not known whether " + id + " is " + what + ": "
                        + ClientFailure.detail(e) + "; look with " + Installation.command("member list"));
            }
        } catch (TrivetException e) {
            throw new ClusterException(id + " is not " + what + ": " + ClientFailure.detail(e));
        }
    }

    /** Waits until a member has all data and, unless it is an observer, votes; prints each change of its state. */
    private void awaitCaughtUp(TrivetClient client, WaitOption waiting, String id, boolean observer)
            throws ClusterException, InterruptedException {
        Duration given = waiting.time;
        Duration time = given == null ? WITHOUT_PROGRESS : given;
        long end = System.nanoTime() + time.toNanos();
        String shown = "";
        long progress = 0;
        while (System.nanoTime() < end) {
            Optional<Member> member = member(client, id);
            String now = member.map(MemberProgress::of).orElse("does not respond yet");
            long reached =
                    member.map(one -> one.loadedBytes() + one.appliedIndex()).orElse(progress);
            if (given == null && reached != progress) {
                progress = reached;
                end = System.nanoTime() + time.toNanos();
            }
            if (!now.equals(shown)) {
                print(id + " " + now);
                shown = now;
            }
            if (now.equals(observer ? MemberProgress.OBSERVES : MemberProgress.VOTES)) {
                return;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        if (!time.isZero()) {
            throw new ClusterException(id + " has not caught up after " + Durations.format(time)
                    + (given == null ? " without progress" : "") + ": it " + shown);
        }
    }

    private static Optional<Member> member(TrivetClient client, String id) {
        return client.status().members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst();
    }
}
