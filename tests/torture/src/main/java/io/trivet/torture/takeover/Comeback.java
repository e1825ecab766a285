package io.trivet.torture.takeover;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The lost nodes come back after a takeover. They must exit and say why, and must not change the new cluster. */
final class Comeback {

    private static final int LEFT_OUT = 7;
    private static final WriteOptions BRIEF = WriteOptions.PLAIN.within(Duration.ofMillis(250));

    private Comeback() {}

    /** Heals the links and starts the lost nodes one by one, while no client writes to the others. Returns what is wrong. */
    static List<String> check(Sites sites) {
        List<String> violations = new ArrayList<>();
        String before = state(sites);
        Map<NodeProcess, Integer> logged = sites.lost().stream()
                .collect(Collectors.toMap(node -> node, node -> node.logLines().size()));
        sites.cluster().links().ifPresent(Links::healAll);
        for (NodeProcess node : sites.lost()) {
            node.start();
            Poll.until(
                    node + " has ended or started",
                    Sites.TIMEOUT,
                    () -> !node.alive() || node.client().cluster().isPresent());
        }
        Poll.until("the lost nodes have ended", Sites.TIMEOUT, () -> {
            sites.lost().stream()
                    .filter(node -> node.client().put("old-site", "back", BRIEF).ok())
                    .forEach(node -> violations.add(node + " acknowledged a write after the takeover"));
            return !violations.isEmpty() || sites.lost().stream().noneMatch(NodeProcess::alive);
        });
        logged.forEach((node, lines) -> {
            boolean explains = node.logLines().stream().skip(lines).anyMatch(line -> line.contains("takeover"));
            if (node.exitStatus().orElse(0) != LEFT_OUT || !explains) {
                violations.add(node + " must end with exit code " + LEFT_OUT + " and tell of the takeover, but has "
                        + node.exitStatus() + "; its log ends:\n" + node.logTail());
            }
        });
        String after = state(sites);
        if (!after.equals(before)) {
            violations.add("the lost nodes have changed the new cluster from " + before + " to " + after);
        }
        return violations;
    }

    /** The state that all nodes of the new cluster report, once they agree. */
    private static String state(Sites sites) {
        return Poll.untilPresent("the nodes that are left tell the same", Sites.TIMEOUT, () -> {
            List<String> reported = sites.survivors().stream()
                    .flatMap(node -> node.client().cluster().stream())
                    .map(view -> "revision " + view.revision() + ", " + view.takeover() + ", members "
                            + view.members().stream()
                                    .map(ClusterView.Member::id)
                                    .toList())
                    .toList();
            boolean same = reported.size() == sites.survivors().size()
                    && reported.stream().distinct().count() == 1;
            return reported.stream().filter(state -> same).findFirst();
        });
    }
}
