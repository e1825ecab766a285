package io.trivet.server.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Alert;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.Integrity;
import io.trivet.client.admin.Takeover;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.cli.cluster.RepairText;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.takeover.TakeoverText;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import io.trivet.server.text.Durations;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet status}: the state of a cluster as a table or as JSON; fails when there is no leader. */
@Command(name = "status", description = "Shows the status and alerts of a cluster. Exits with 9 if it has no leader.")
final class StatusCommand extends ClusterCommand {

    @Option(names = "--json", description = "prints the status in the JSON of the HTTP API, with each member's load")
    private boolean isJson;

    @Override
    protected void run() throws ClusterException, ConfigException, IOException {
        ClusterStatus status;
        try (TrivetClient client = endpoints.connect()) {
            status = client.status();
        }
        boolean hasLeader = isJson ? printJson(new ApiJson(endpoints, status.node())) : printText(status);
        if (!hasLeader) {
            throw new ClusterException("the cluster has no leader; it needs a quorum of its members, or "
                    + Installation.command("takeover") + " if that is lost for good");
        }
    }

    /** Returns whether the printed status has a leader. Without one, the node cannot check in time who may see the load. */
    private boolean printJson(ApiJson api) throws ClusterException, IOException {
        ObjectNode status = api.get("/v1/cluster");
        boolean hasLeader = status.hasNonNull("leader");
        if (hasLeader) {
            try {
                status.set("load", api.get("/v1/cluster/load").get("nodes"));
            } catch (ClusterException e) {
                // the token does not allow it
            }
        }
        print(ApiJson.line(status));
        return hasLeader;
    }

    /** As {@link #printJson}. */
    private boolean printText(ClusterStatus status) {
        print(status);
        if (status.leader() == null) {
            return false;
        }
        AuthText.of(status.auth()).forEach(this::print);
        try (TrivetClient client = endpoints.connectTo(status.node())) {
            LoadText.of(client.clusterLoad(), status.members()).forEach(this::print);
        } catch (TrivetException e) {
            // the token does not allow it
        }
        return true;
    }

    private void print(ClusterStatus status) {
        printf(
                "cluster %s   leader %s   term %s   revision %s   level %s   (from %s)%n%n",
                status.clusterId(),
                status.leader() == null ? "none" : status.leader(),
                status.term(),
                status.revision(),
                status.level(),
                status.node());
        boolean showsPriority = prioritiesDiffer(status);
        String row = column(status.members(), Member::id, 12) + "%-12s " + column(status.members(), Member::http, 22)
                + column(status.members(), Member::raft, 22) + "%10s %10s %8s %6s  %-18s %9s%s";
        print(String.format(
                Locale.ROOT,
                row,
                "NODE",
                "ROLE",
                "HTTP",
                "RAFT",
                "APPLIED",
                "COMMITTED",
                "LAG",
                "LEVEL",
                "VERSION",
                "BEHIND",
                showsPriority ? "  PRIORITY" : ""));
        for (Member member : status.members()) {
            print(String.format(
                    Locale.ROOT,
                    row,
                    member.id(),
                    member.role(),
                    member.http(),
                    member.raft(),
                    figure(member, member.appliedIndex()),
                    figure(member, member.committedIndex()),
                    figure(member, member.lag()),
                    member.level() == 0 ? "-" : member.level(),
                    member.version().isEmpty() ? "-" : member.version(),
                    behind(member),
                    showsPriority ? priority(member) : ""));
        }
        for (Member member : status.members()) {
            if (!member.leadsBecause().isEmpty()) {
                printf("%s leads for now: %s%n", member.id(), member.leadsBecause());
            }
            if (member.totalBytes() > 0) {
                printf("%s is loading its data, %s%n", member.id(), MemberProgress.loaded(member));
            }
            if (!member.fault().isEmpty()) {
                printf("%s: %s%n", member.id(), member.fault());
            }
            Integrity.Repair repair = member.integrity().repair();
            if (repair != null) {
                printf("%s %s%n", member.id(), RepairText.of(repair));
            }
            if (!member.shortage().isEmpty()) {
                printf("%s has no space for more data: %s%n", member.id(), member.shortage());
            }
        }
        Takeover takeover = status.takeover();
        if (takeover != null) {
            print(TakeoverText.origin(takeover));
        }
        ClusterStatus.Archive archive = status.archive();
        if (archive != null) {
            printf("%narchive: %s%n", describe(archive));
            if (archive.timeline() != null) {
                print("timeline: " + archive.timeline());
            }
        }
        print(status.alerts().stream().filter(Alert::firing).toList());
    }

    static boolean prioritiesDiffer(ClusterStatus status) {
        return status.members().stream()
                        .map(Member::leaderPriority)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                > 1;
    }

    private static String priority(Member member) {
        return String.format(Locale.ROOT, "%10s", Objects.toString(member.leaderPriority(), "-"));
    }

    private static String describe(ClusterStatus.Archive archive) {
        String time = Durations.format(archive.age());
        Instant complete = archive.complete();
        return complete == null
                ? "not complete for " + time
                : "complete up to " + complete.truncatedTo(ChronoUnit.SECONDS) + " (" + time + " ago)";
    }

    private void print(List<Alert> alerts) {
        if (!alerts.isEmpty()) {
            printf("%nalerts:%n");
        }
        for (Alert alert : alerts) {
            printf(
                    "  %-8s  %s: %s (%s#%s)%n",
                    alert.severity(),
                    alert.name(),
                    alert.summary(),
                    Installation.file("docs/troubleshooting.md"),
                    alert.section());
        }
    }

    static String behind(Member member) {
        Duration behind = member.behind();
        return behind == null ? "-" : String.format(Locale.ROOT, "%.2fs", behind.toMillis() / 1000.0);
    }

    /** Formats a member's figure, or a dash if the member is unreachable. */
    static String figure(Member member, long value) {
        return member.role().equals("unreachable") ? "-" : String.valueOf(value);
    }

    /** The format string of a column that is wide enough for every member's text. */
    static String column(List<Member> members, Function<Member, String> text, int minWidth) {
        return "%-" + members.stream().map(text).mapToInt(String::length).reduce(minWidth, Math::max) + "s ";
    }
}
