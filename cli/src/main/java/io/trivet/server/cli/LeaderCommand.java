package io.trivet.server.cli;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import io.trivet.server.raft.leader.LeaderPlacement;
import io.trivet.server.text.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code trivet leader}: shows the leader, or changes it. */
@Command(name = "leader", description = "Transfers leadership to a member. Without NODE, prints the leader.")
final class LeaderCommand extends ClusterCommand {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "the name of the new leader")
    private @Nullable String node;

    @Override
    protected void run() throws ClusterException, ConfigException, InterruptedException {
        try (TrivetClient client = endpoints.connect()) {
            ClusterStatus status = client.status();
            String leader = status.leader();
            if (node != null) {
                boolean leads = node.equals(leader);
                print(leads ? node + " leads already" : moved(client, leader, node));
                boolean differ = StatusCommand.prioritiesDiffer(status);
                if (differ || (leads && lacksAPriority(status))) {
                    transfer(client, node); // starts or renews the hold, whatever the previous leader did
                }
                if (differ) {
                    print(node + " ignores higher priorities for " + Durations.format(LeaderPlacement.HOLD));
                }
            } else if (leader != null) {
                print(leader);
            } else {
                throw new ClusterException("the cluster has no leader");
            }
        }
    }

    /** Whether a member reports no priority: it is down, and may return with a higher one. */
    private static boolean lacksAPriority(ClusterStatus status) {
        return status.members().stream().anyMatch(member -> member.leaderPriority() == null);
    }

    private static void transfer(TrivetClient client, String to) throws ClusterException {
        try {
            client.transferLeadership(to);
        } catch (TrivetException e) {
            if (!(e instanceof OutcomeUnknownException)) { // the status will show the outcome
                throw new ClusterException(to + " does not lead: " + ClientFailure.detail(e));
            }
        }
    }

    private static String moved(TrivetClient client, @Nullable String before, String to)
            throws ClusterException, InterruptedException {
        transfer(client, to);
        String now = successor(client, before);
        if (to.equals(now)) {
            return to + " leads now" + (before == null ? "" : ", and " + before + " follows");
        }
        throw new ClusterException(
                now == null
                        ? "it is not known whether " + to + " leads; look with " + Installation.command("status")
                        : now + " leads now, and not " + to);
    }

    /**
     * Waits for a leader other than {@code before}; not every node learns of it at once. Returns null after a timeout.
     */
    private static @Nullable String successor(TrivetClient client, @Nullable String before)
            throws InterruptedException {
        PollTimeout timeout = new PollTimeout(TRANSFER_TIMEOUT);
        do {
            String leader = client.status().leader();
            if (leader != null && !leader.equals(before)) {
                return leader;
            }
        } while (timeout.pause());
        return null;
    }
}
