package io.trivet.server.cli.takeover;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.Takeover;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.Installation;
import io.trivet.server.text.Durations;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Waits, after a takeover is decided, until the new cluster serves requests. */
final class NewCluster {
    private static final Duration SERVES = Duration.ofSeconds(60);
    private static final Duration ALL_VOTE = Duration.ofSeconds(3);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);

    private final Endpoints endpoints;
    private final TrivetClient client;
    private final Takeover takeover;

    /** The last status that showed this takeover. */
    private @Nullable ClusterStatus seen;

    private String trouble = "";

    /** @param client a client for the node that was asked for the takeover */
    NewCluster(Endpoints endpoints, TrivetClient client, Takeover takeover) {
        this.endpoints = endpoints;
        this.client = client;
        this.takeover = takeover;
    }

    /** Returns the members once the cluster serves, and all of them vote or a short timeout has passed. */
    List<Member> await() throws ClusterException, InterruptedException {
        PollTimeout timeout = new PollTimeout(SERVES);
        while (!serves(fetchStatus())) {
            if (!timeout.pause()) {
                throw new ClusterException("the takeover is decided, but the cluster does not serve after "
                        + Durations.format(SERVES) + ": " + advice());
            }
        }
        timeout = new PollTimeout(ALL_VOTE);
        while (!members().stream().allMatch(member -> MemberProgress.votes(member) || isLoading(member))
                && timeout.pause()) {
            fetchStatus();
        }
        return members();
    }

    /** Fetches the status. Returns null while the node restarts, or does not know of the takeover yet. */
    private @Nullable ClusterStatus fetchStatus() {
        try {
            ClusterStatus status = client.status();
            Takeover shown = status.takeover();
            if (shown != null && shown.id().equals(takeover.id())) {
                seen = status;
                trouble = "";
                return status;
            }
            trouble = status.node() + (shown == null ? " does not know of it" : " shows another takeover");
        } catch (TrivetException e) {
            trouble = ClientFailure.sentence(e);
        }
        return null;
    }

    /**
     * Whether the cluster is ready. The node that was asked may still be loading its data; then the leader's readiness
     * counts.
     */
    private boolean serves(@Nullable ClusterStatus status) {
        if (status == null || status.leader() == null) {
            return false;
        }
        return isReady(status.node())
                || (members().stream().anyMatch(NewCluster::isLoading)
                        && members().stream()
                                .filter(member -> member.id().equals(status.leader()))
                                .anyMatch(leader ->
                                        isReady(URI.create(status.node().getScheme() + "://" + leader.http()))));
    }

    private boolean isReady(URI node) {
        return endpoints.get(node, "/readyz", READY_TIMEOUT).join().status() == 200;
    }

    private static boolean isLoading(Member member) {
        return member.totalBytes() > 0;
    }

    /** The members of the new cluster. A node lists the lost members too, until it has applied the takeover. */
    private List<Member> members() {
        return seen == null
                ? List.of()
                : seen.members().stream()
                        .filter(member -> takeover.members().contains(member.id()))
                        .toList();
    }

    private String advice() {
        if (!trouble.isEmpty()) {
            return trouble + "; the takeover finishes by itself once " + MemberLists.show(takeover.members())
                    + " run, so look with " + Installation.command("status") + " at another of them";
        }
        List<String> missing = members().stream()
                .filter(member -> !MemberProgress.responds(member))
                .map(Member::id)
                .toList();
        if (missing.isEmpty()) {
            return members().stream()
                            .map(member -> member.id() + " " + MemberProgress.of(member))
                            .collect(Collectors.joining(", "))
                    + "; the takeover finishes by itself, so look with " + Installation.command("status");
        }
        return "there is no response from " + MemberLists.show(missing)
                + "; the takeover finishes by itself once they run, and " + Installation.command("takeover")
                + " with them in --lost"
                + " goes on without them";
    }
}
