package io.trivet.server.cli;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.server.cli.cluster.CheckedMember;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/**
 * {@code trivet check}: makes all members scrub their files and compare their replicas, and reports whether each is
 * intact.
 */
@Command(
        name = "check",
        description = {
            "Makes all members scrub their files and compare their replicas now.",
            "Prints one line per member. Exits with 9 unless all are healthy. A corrupt member repairs itself."
        })
final class CheckCommand extends ClusterCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Override
    protected void run() throws ClusterException, ConfigException, InterruptedException {
        ClusterStatus before;
        long index;
        try (TrivetClient client = endpoints.connect()) {
            before = client.status();
            index = client.check();
        }
        Map<String, CheckedMember> members = new LinkedHashMap<>();
        for (Member member : before.members()) {
            boolean isAlone = before.members().stream().allMatch(other -> other.equals(member) || other.observer());
            members.put(member.id(), new CheckedMember(index, member, isAlone));
        }
        try (TrivetClient client = endpoints.connectToMembers(before)) { // the node that was asked may exit
            follow(client, members);
        }
        report(members);
    }

    private void follow(TrivetClient client, Map<String, CheckedMember> members) throws InterruptedException {
        long begun = System.nanoTime();
        ProgressLine progress = new ProgressLine(err());
        while (members.values().stream().anyMatch(member -> member.result() == null)) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            Map<String, Member> now =
                    client.status().members().stream().collect(Collectors.toMap(Member::id, member -> member));
            Duration elapsed = Duration.ofNanos(System.nanoTime() - begun);
            members.forEach((id, member) -> member.update(now.get(id), elapsed));
            progress.show(members.entrySet().stream()
                    .map(member -> member.getKey() + " " + member.getValue().progress())
                    .collect(Collectors.joining(", ", "checking: ", "")));
        }
    }

    private void report(Map<String, CheckedMember> members) throws ClusterException {
        boolean areIntact = true;
        for (Map.Entry<String, CheckedMember> member : members.entrySet()) {
            CheckedMember.Result result =
                    Objects.requireNonNull(member.getValue().result());
            printf("%-12s %s%n", member.getKey(), result.text());
            areIntact &= result.isIntact();
        }
        if (!areIntact) {
            throw new ClusterException(
                    "not all members have passed the check; see " + Installation.file("docs/repair.md"));
        }
    }
}
