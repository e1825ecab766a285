package io.trivet.server.cli;

import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.NodeLoad;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The lines of {@code trivet status} about the busiest clients and prefixes of all members. */
final class LoadText {
    private static final int SHOWN = 5;

    private record Row(double perSecond, String node, String what) {}

    private LoadText() {}

    /** Leaves out the members that do not respond, as their last report may have any age. */
    static List<String> of(List<NodeLoad> loads, List<Member> members) {
        List<String> responding = members.stream()
                .filter(MemberProgress::responds)
                .map(Member::id)
                .toList();
        List<Row> clients = new ArrayList<>();
        List<Row> prefixes = new ArrayList<>();
        for (NodeLoad load : loads) {
            if (responding.contains(load.node())) {
                for (NodeLoad.Client client : load.clients()) {
                    String name = client.address() + "  " + Text.line(client.tokenName());
                    clients.add(new Row(client.requestsPerSecond(), load.node(), name.stripTrailing()));
                }
                for (NodeLoad.Prefix prefix : load.prefixes()) {
                    String name = prefix.prefix().isEmpty() ? "(all keys)" : Text.line(prefix.prefix());
                    prefixes.add(new Row(prefix.requestsPerSecond(), load.node(), name));
                }
            }
        }
        if (clients.isEmpty()) {
            return List.of();
        }
        String format = "%10.1f  " + StatusCommand.column(members, Member::id, 1) + " %s";
        return Stream.concat(
                        Stream.of("", "requests a second at each node in the last minute, by client and by prefix:"),
                        Stream.concat(busiest(clients), busiest(prefixes))
                                .map(row ->
                                        String.format(Locale.ROOT, format, row.perSecond(), row.node(), row.what())))
                .toList();
    }

    private static Stream<Row> busiest(List<Row> rows) {
        return rows.stream()
                .sorted(Comparator.comparingDouble(Row::perSecond).reversed())
                .limit(SHOWN);
    }
}
