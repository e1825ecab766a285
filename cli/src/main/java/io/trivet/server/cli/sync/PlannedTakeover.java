package io.trivet.server.cli.sync;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.MemberList;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.text.Text;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * {@code trivet takeover --planned}: a {@link MemberSync} that makes some members the voters, and all others observers.
 * Single use, not thread-safe.
 */
public final class PlannedTakeover {

    /**
     * How long to retry the first check. A member of a busy cluster may miss one probe, and another command may be
     * transferring leadership.
     */
    private static final Duration CHECK = Duration.ofSeconds(2);

    private static final MemberSync.Limit WITHOUT_PROGRESS = new MemberSync.Limit(Duration.ofSeconds(60), true, 5);

    private final TrivetClient client;
    private final List<String> wanted;
    private final Consumer<String> out;
    private final Lines lines = new Lines();

    public PlannedTakeover(TrivetClient client, List<String> wanted, Consumer<String> out) {
        this.client = client;
        this.wanted = wanted;
        this.out = out;
    }

    public void run() throws ClusterException, InterruptedException {
        SyncPlan first = checked();
        SyncPlan last = new MemberSync(new AnyNode(client), first.goal(), WITHOUT_PROGRESS, lines).run();
        out.accept((first.steps().isEmpty() ? "nothing to do" : "done") + ": the voters are "
                + String.join(", ", wanted) + ", and " + last.status().leader() + " leads");
    }

    /**
     * Returns the first plan. Refuses before the first change if the last could not be made now. If the permission is
     * missing, the cluster refuses the first change.
     */
    private SyncPlan checked() throws ClusterException, InterruptedException {
        PollTimeout timeout = new PollTimeout(CHECK);
        while (true) {
            ClusterStatus status = client.status();
            SyncPlan plan = new SyncPlan(goal(status), status);
            Optional<String> problem = status.leader() == null
                    ? Optional.of(
                            "the cluster has no leader; if its quorum is lost for good, leave out --planned and --voters")
                    : plan.defect();
            if (problem.isEmpty()) {
                return plan;
            } else if (!timeout.pause()) {
                throw lines.stopped(Text.line(problem.get()), true);
            }
        }
    }

    private MembershipGoal goal(ClusterStatus status) throws ClusterException {
        List<NodeConfig.Member> voters = new ArrayList<>();
        for (String id : wanted) {
            ClusterStatus.Member member = status.members().stream()
                    .filter(any -> any.id().equals(id))
                    .findAny()
                    .orElseThrow(() -> lines.stopped("there is no member " + Text.line(id), false));
            voters.add(new NodeConfig.Member(id, Address.parse(member.raft()), Address.parse(member.http())));
        }
        return new MembershipGoal(
                status.clusterId(), MemberList.ofVoters(voters), MemberList.NOTHING, MembershipGoal.Scope.VOTES, true);
    }

    /** Uses only the operator's endpoints, as the members' own addresses may be unreachable. */
    private record AnyNode(TrivetClient client) implements MemberSync.Nodes {

        @Override
        public Optional<ClusterStatus> status() {
            return Optional.of(client.status()).filter(status -> status.leader() != null);
        }

        @Override
        public TrivetClient at(URI node) {
            return client;
        }
    }

    private final class Lines implements MemberSync.Report {

        private final Set<Step> shown = new HashSet<>();

        @Override
        public void taken(Step step, boolean isConfirmed) {
            if (shown.add(step)) {
                String now = switch (step.change()) {
                    case PROMOTE -> " votes now";
                    case LEAD -> " leads now";
                    default -> " is an observer now";
                };
                out.accept(step.member() + now + (isConfirmed ? "" : " (not confirmed yet)"));
            }
        }

        @Override
        public ClusterException stopped(String reason, boolean isTransient) {
            return new ClusterException(
                    shown.isEmpty()
                            ? "no takeover: " + reason
                            : "the votes have moved only in part: " + reason + "; run the same command again to go on");
        }
    }
}
