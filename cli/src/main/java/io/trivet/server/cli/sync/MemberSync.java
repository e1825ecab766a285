package io.trivet.server.cli.sync;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Text;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Executes the steps of a {@link SyncPlan}. It plans again before each step, so an unknown outcome needs no special
 * handling. Single use, not thread-safe.
 */
final class MemberSync {
    /** Access to the cluster's nodes. */
    interface Nodes {

        /** The cluster's status; empty while no leader is known. */
        Optional<ClusterStatus> status();

        /** A client for the changes that were planned from this node's status. */
        TrivetClient at(URI node);
    }

    /** Reports progress to the operator, in the wording of one command. */
    interface Report {

        /** Called once for each step. */
        default void begins(Step step) {}

        /** @param isConfirmed false if the outcome is unknown */
        default void taken(Step step, boolean isConfirmed) {}

        default void waits(String reason) {}

        /** @param isTransient whether the cause may be transient, so that it is worth running the command again */
        ClusterException stopped(String reason, boolean isTransient);
    }

    /**
     * The limits at which a command gives up.
     *
     * @param isExtended whether the timeout restarts whenever there is progress
     */
    record Limit(Duration time, boolean isExtended, int failedTransfers) {

        String passed() {
            return isExtended ? "no progress for " + Durations.format(time) : "timed out";
        }
    }

    /** The pause between polls. Each status request makes a node probe all members. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** The pause after a failed leadership transfer, because writes may stall during each attempt. */
    private static final Duration PAUSE_AFTER_TRANSFER = Duration.ofSeconds(3);

    /** The HTTP statuses that are worth a retry; 0 means no response. */
    private static final Set<Integer> TRANSIENT = Set.of(0, 429, 502, 503, 504);

    /** The error codes that clear by themselves, or after which the next status leads to a different step. */
    private static final Set<String> TRANSIENT_CODES =
            Set.of("change_under_way", "quorum_at_risk", "member_exists", "unknown_member");

    private final Nodes nodes;
    private final MembershipGoal goal;
    private final Limit limit;
    private final Report report;
    private final Set<Step> begun = new HashSet<>();
    private final Set<Step> taken = new HashSet<>();

    /**
     * The highest progress seen for each member that is catching up, so that one that keeps restarting does not count
     * as making progress.
     */
    private final Map<String, Long> loaded = new HashMap<>();

    private final Map<String, Long> applied = new HashMap<>();

    /**
     * The reasons for waiting that were shown since the last step began. Nodes are tried in turn, so their reasons
     * alternate.
     */
    private final Set<String> shown = new HashSet<>();

    private PollTimeout timeout;
    private int failedTransfers;

    /** Whether a node has accepted the token, so that a later 401 may be due to its rotation. */
    private boolean wasServed;

    MemberSync(Nodes nodes, MembershipGoal goal, Limit limit, Report report) {
        this.nodes = nodes;
        this.goal = goal;
        this.limit = limit;
        this.report = report;
        this.timeout = new PollTimeout(limit.time());
    }

    /** Waits for a leader, and changes nothing. */
    SyncPlan plan() throws ClusterException, InterruptedException {
        while (true) {
            try {
                Optional<ClusterStatus> status = nodes.status();
                wasServed = true;
                if (status.isPresent()) {
                    SyncPlan plan = new SyncPlan(goal, status.get());
                    Optional<String> refusal = plan.refusal().or(() -> plan.unaskedPromotion(begun));
                    if (refusal.isPresent()) {
                        throw stopped(refusal.get());
                    }
                    return plan;
                }
                await("the cluster has no leader");
            } catch (TrivetException e) {
                await(e);
            }
        }
    }

    /** Executes all steps, and returns the final plan, which has none left. */
    SyncPlan run() throws ClusterException, InterruptedException {
        boolean isSettled = false;
        while (true) {
            SyncPlan plan = plan();
            noteProgress(plan);
            Optional<String> obstacle = plan.obstacle();
            List<Step> steps = plan.steps();
            boolean wasSettled = isSettled;
            isSettled = false;
            try {
                if (obstacle.isPresent()) {
                    await(obstacle.get());
                } else if (!steps.isEmpty()) {
                    take(steps.get(0), nodes.at(plan.status().node()));
                } else if (wasSettled) {
                    return plan;
                } else {
                    requireSettled(plan.status());
                    isSettled = true;
                }
            } catch (TrivetException e) {
                await(e);
            }
        }
    }

    /**
     * Fails while a membership change is still in progress. No status shows that a member is still losing its vote, and
     * stopping its node then could cost the quorum. Promoting the leader is a no-op, but it is refused during such a
     * change, and until a new leader has applied all earlier changes.
     */
    private void requireSettled(ClusterStatus status) {
        nodes.at(status.node()).promoteMember(Objects.requireNonNull(status.leader()));
    }

    private void take(Step step, TrivetClient client) throws ClusterException, InterruptedException {
        if (begun.add(step)) {
            report.begins(step);
            shown.clear();
            extend();
        }
        try {
            send(step, client);
        } catch (OutcomeUnknownException e) {
            report.taken(step, false);
            throw e;
        }
        report.taken(step, true);
        if (!taken.add(step)) {
            await("an election or another command has undone a step");
        }
    }

    private void send(Step step, TrivetClient client) {
        String id = step.member();
        switch (step.change()) {
            case ADD ->
                client.addObserver(
                        id, listed(id).raft().toString(), listed(id).http().toString());
            case PROMOTE -> client.promoteMember(id);
            case LEAD -> client.transferLeadership(id);
            case DEMOTE -> client.demoteMember(id);
            case REMOVE -> client.removeMember(id);
            case UPDATE -> client.updateMember(id, listed(id).http().toString());
        }
    }

    private NodeConfig.Member listed(String id) {
        return goal.member(id).orElseThrow();
    }

    private void noteProgress(SyncPlan plan) {
        for (ClusterStatus.Member member : plan.catchingUp()) {
            noteProgress(loaded, member.id(), member.loadedBytes());
            noteProgress(applied, member.id(), member.appliedIndex());
        }
    }

    private void noteProgress(Map<String, Long> highest, String member, long now) {
        if (now > highest.getOrDefault(member, 0L)) {
            highest.put(member, now);
            extend();
        }
    }

    private void extend() {
        if (limit.isExtended()) {
            timeout = new PollTimeout(limit.time());
        }
    }

    private void await(TrivetException failure) throws ClusterException, InterruptedException {
        boolean mayBeRotating = wasServed && failure.status() == 401;
        if (!mayBeRotating && !TRANSIENT.contains(failure.status()) && !TRANSIENT_CODES.contains(failure.code())) {
            throw stopped(ClientFailure.detail(failure));
        }
        await(ClientFailure.detail(failure));
        if (failure.code().equals("transfer_failed")) {
            if (++failedTransfers == limit.failedTransfers()) {
                throw report.stopped(Text.line(ClientFailure.detail(failure)), true);
            }
            Thread.sleep(PAUSE_AFTER_TRANSFER.toMillis());
        }
    }

    private void await(String reason) throws ClusterException, InterruptedException {
        if (!timeout.pause()) {
            throw report.stopped(limit.passed() + ": " + Text.line(reason), true);
        } else if (shown.add(reason)) {
            report.waits(reason);
        }
        Thread.sleep(PAUSE.toMillis());
    }

    private ClusterException stopped(String reason) {
        return report.stopped(Text.line(reason), false);
    }
}
