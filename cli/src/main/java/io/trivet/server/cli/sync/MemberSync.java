package io.trivet.server.cli.sync;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.options.Patience;
import io.trivet.server.client.ClusterException;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.text.Text;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes the steps of a {@link SyncPlan}. It plans anew before each one, so an unknown outcome needs no care. One thread, once. */
final class MemberSync {
    private static final Duration WITHOUT_PROGRESS = Duration.ofMinutes(10);

    /** Each status makes a node probe all members. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Writes may wait during each transfer of leadership that fails. */
    private static final Duration PAUSE_AFTER_TRANSFER = Duration.ofSeconds(3);

    /** The statuses after which it is worth asking again; 0 is no response. */
    private static final Set<Integer> TRANSIENT = Set.of(0, 429, 502, 503, 504);

    /** The refusals that end by themselves, or after which the next status leads to another step. */
    private static final Set<String> TRANSIENT_CODES =
            Set.of("change_under_way", "quorum_at_risk", "member_exists", "unknown_member");

    private final LeaderClient leader;
    private final Goal goal;
    private final @Nullable Duration timeout;
    private final Consumer<String> out;
    private final Set<Step> begun = new HashSet<>();
    private final Set<Step> taken = new HashSet<>();

    /** The highest figures of the members that catch up. One that starts over and over makes no progress. */
    private final Map<String, Long> loaded = new HashMap<>();

    private final Map<String, Long> applied = new HashMap<>();

    /** The reasons for waiting since the last step began. Nodes are asked in turn, so their reasons alternate. */
    private final Set<String> shown = new HashSet<>();

    private Patience patience;

    /** @param timeout null to wait for as long as there is progress */
    MemberSync(LeaderClient leader, Goal goal, @Nullable Duration timeout, Consumer<String> out) {
        this.leader = leader;
        this.goal = goal;
        this.timeout = timeout;
        this.out = out;
        this.patience = new Patience(timeout == null ? WITHOUT_PROGRESS : timeout);
    }

    /** Waits for a leader, and changes nothing. */
    SyncPlan plan() throws ClusterException, InterruptedException {
        while (true) {
            try {
                Optional<ClusterStatus> status = leader.status();
                if (status.isPresent()) {
                    SyncPlan plan = new SyncPlan(goal, status.get());
                    Optional<String> refusal = plan.refusal();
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

    /** Returns the last plan, which has no steps. */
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
                    take(steps.get(0), leader.at(plan.status().node()));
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
     * No status shows that a member is still losing its vote, and stopping its node then could cost the quorum. Promoting the leader changes
     * nothing, but is refused meanwhile, and also until a new leader has applied all earlier changes.
     */
    private void requireSettled(ClusterStatus status) {
        if (status.level() >= Level.THIRD_RELEASE) {
            leader.at(status.node()).promoteMember(Objects.requireNonNull(status.leader()));
        }
    }

    private void take(Step step, TrivetClient client) throws ClusterException, InterruptedException {
        if (begun.add(step)) {
            out.accept(step.toString());
            shown.clear();
            extend();
        }
        switch (step.change()) {
            case ADD -> {
                NodeConfig.Member added = goal.voter(step.member()).orElseThrow();
                client.addObserver(
                        added.id(), added.raft().toString(), added.http().toString());
            }
            case PROMOTE -> client.promoteMember(step.member());
            case LEAD -> client.transferLeadership(step.member());
            case DEMOTE -> client.demoteMember(step.member());
            case REMOVE -> client.removeMember(step.member());
        }
        if (!taken.add(step)) {
            await("an election or another command has undone a step");
        }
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
        if (timeout == null) {
            patience = new Patience(WITHOUT_PROGRESS);
        }
    }

    private void await(TrivetException failure) throws ClusterException, InterruptedException {
        if (!TRANSIENT.contains(failure.status()) && !TRANSIENT_CODES.contains(failure.code())) {
            throw stopped(ClientFailure.detail(failure));
        }
        await(ClientFailure.detail(failure));
        if (failure.code().equals("transfer_failed")) {
            Thread.sleep(PAUSE_AFTER_TRANSFER.toMillis());
        }
    }

    private void await(String reason) throws ClusterException, InterruptedException {
        if (!patience.pause()) {
            throw stopped(
                    (timeout == null ? "no progress for " + WITHOUT_PROGRESS.toMinutes() + " minutes: " : "timed out: ")
                            + reason + "; run the command again to continue");
        } else if (shown.add(reason)) {
            out.accept("waiting: " + reason);
        }
        Thread.sleep(PAUSE.toMillis());
    }

    private static ClusterException stopped(String reason) {
        return new ClusterException("the members are not in sync: " + Text.line(reason));
    }
}
