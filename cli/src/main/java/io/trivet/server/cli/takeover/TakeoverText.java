package io.trivet.server.cli.takeover;

import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.Takeover;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.config.Installation;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Text;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** The texts that the tools print about a takeover. */
public final class TakeoverText {
    /** A cluster with fewer members does not survive the loss of one. */
    private static final int ENOUGH_MEMBERS = 3;

    private TakeoverText() {}

    /** One line for {@code trivet status}. */
    public static String origin(Takeover takeover) {
        return "this cluster comes from a takeover" + at(takeover) + ", after revision " + takeover.revision()
                + ", which left out " + MemberLists.show(takeover.lost());
    }

    static List<String> facts(Takeover takeover) {
        Duration age = takeover.age();
        List<String> lines = new ArrayList<>(List.of(
                "Newest data:        " + takeover.newest() + ", revision " + takeover.revision() + ", "
                        + (age == null
                                ? "of unknown age"
                                : "last known to be up to date " + Durations.format(age) + " before"),
                "New cluster:        " + MemberLists.show(takeover.members()),
                "Left out:           " + MemberLists.show(takeover.lost())));
        takeover.lost().stream()
                .filter(takeover.reasons()::containsKey)
                .forEach(id -> lines.add(
                        "  " + id + ": " + Text.line(takeover.reasons().getOrDefault(id, ""))));
        lines.add("Writes that only the lost members have will be missing.");
        return lines;
    }

    /** Includes the time, which shows whether an earlier command made the decision. */
    static String decided(Takeover takeover) {
        return "The takeover was decided" + at(takeover) + ".";
    }

    private static String at(Takeover takeover) {
        Instant time = takeover.time();
        return time == null ? "" : " at " + time.truncatedTo(ChronoUnit.SECONDS);
    }

    /** @param members the members of the new cluster, which is serving */
    static List<String> result(Takeover takeover, List<Member> members) {
        List<String> lines = new ArrayList<>();
        members.stream()
                .filter(member -> !MemberProgress.votes(member))
                .forEach(member -> lines.add(member.id() + " " + MemberProgress.of(member) + "; it joins by itself."));
        lines.add("The new cluster serves. It agrees with the old one up to revision " + takeover.revision() + ".");
        lines.add("Next:");
        lines.add("  - Give your clients the new addresses: "
                + MemberLists.show(members.stream().map(Member::http).toList()));
        lines.add("  - Change members to " + MemberLists.show(takeover.members())
                + " in all configurations, also on lost machines.");
        lines.add("  - Save a backup: " + Installation.command("snapshot save FILE"));
        if (takeover.members().size() < ENOUGH_MEMBERS) {
            lines.add("  - Add members until there are three, so that one may fail: "
                    + Installation.command("member add"));
        }
        return lines;
    }
}
