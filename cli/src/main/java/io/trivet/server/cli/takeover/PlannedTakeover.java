package io.trivet.server.cli.takeover;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.options.Patience;
import io.trivet.server.cli.takeover.VoteMove.Step;
import io.trivet.server.client.ClusterException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes some members the voters and all others observers, one change after the other. It reads the status before each change, and each
 * change may be asked for again. So an unknown outcome, an interruption and a second command do no harm.
 */
final class PlannedTakeover {
    /** A member of a busy cluster may miss one probe, and another command may just move the leadership. */
    private static final Duration CHECK = Duration.ofSeconds(2);

    private static final Duration STEP = Duration.ofSeconds(60);

    /** Writes may wait during each transfer of the leadership that fails. */
    private static final Duration PAUSE_AFTER_TRANSFER = Duration.ofSeconds(1);

    private static final int MAX_FAILED_TRANSFERS = 5;

    /** The statuses after which it is worth asking again; 0 is no answer. */
    private static final Set<Integer> PASSING = Set.of(0, 409, 429, 502, 503, 504);

    private final TrivetClient client;
    private final List<String> wanted;
    private final Consumer<String> out;
    private final Set<Step> shown = new HashSet<>();
    private int failedTransfers;
    private boolean mayHaveChanged;
    private String waitsFor = "another command changes the members too";

    PlannedTakeover(TrivetClient client, List<String> wanted, Consumer<String> out) {
        this.client = client;
        this.wanted = wanted;
        this.out = out;
    }

    void run() throws ClusterException, InterruptedException {
        int fewest = checked().remaining();
        String beginning = fewest == 0 ? "nothing to do: " : "done: ";
        Patience patience = new Patience(STEP);
        while (true) {
            try {
                VoteMove move = look();
                if (move.remaining() < fewest) {
                    fewest = move.remaining();
                    patience = new Patience(STEP);
                }
                if (advance(move)) {
                    out.accept(beginning + "the voters are " + Names.show(wanted) + ", and "
                            + move.status().leader() + " leads");
                    return;
                }
            } catch (TrivetException e) {
                requirePassing(e);
            }
            if (!patience.pause()) {
                throw stopped("no progress for " + STEP.toSeconds() + " s: " + waitsFor);
            }
        }
    }

    private VoteMove look() {
        return new VoteMove(client.status(), wanted);
    }

    /** The permission is not checked here: without it the cluster refuses the first change. */
    private VoteMove checked() throws ClusterException, InterruptedException {
        Patience patience = new Patience(CHECK);
        while (true) {
            VoteMove move = look();
            Optional<String> problem = move.refusal().or(move::obstacle);
            if (problem.isEmpty()) {
                return move;
            } else if (move.refusal().isPresent() || !patience.pause()) {
                throw stopped(problem.get());
            }
        }
    }

    /** Makes at most one change; returns whether all is done. */
    private boolean advance(VoteMove move) throws ClusterException, InterruptedException {
        Optional<String> problem = move.refusal().or(move::obstacle);
        if (problem.isPresent()) {
            waitsFor = problem.get();
            return false;
        }
        List<Step> steps = move.next();
        if (steps.isEmpty() && move.knowsObservers()) {
            // This changes nothing, and is refused while a member is losing its vote, which no status shows.
            client.promoteMember(wanted.get(0));
        }
        for (Step step : steps) {
            try {
                take(step);
                break;
            } catch (TrivetException e) {
                requirePassing(e);
                if (e.status() != 409) {
                    break;
                }
            }
        }
        return steps.isEmpty();
    }

    private void take(Step step) {
        Consumer<String> call = switch (step.change()) {
            case PROMOTE -> client::promoteMember;
            case LEAD -> client::transferLeadership;
            case DEMOTE -> client::demoteMember;
        };
        try {
            call.accept(step.member());
        } catch (OutcomeUnknownException e) {
            show(step, " (not confirmed yet)");
            throw e;
        }
        show(step, "");
    }

    private void show(Step step, String remark) {
        mayHaveChanged = true;
        if (shown.add(step)) {
            out.accept(step.member()
                    + switch (step.change()) {
                        case PROMOTE -> " votes now";
                        case LEAD -> " leads now";
                        case DEMOTE -> " is an observer now";
                    }
                    + remark);
        }
    }

    /** A conflict passes, as the other change ends or the next status leads to another step. */
    private void requirePassing(TrivetException failure) throws ClusterException, InterruptedException {
        waitsFor = ClientFailure.detail(failure);
        if (failure.code().equals("transfer_failed")) {
            if (++failedTransfers == MAX_FAILED_TRANSFERS) {
                throw stopped(waitsFor);
            }
            Thread.sleep(PAUSE_AFTER_TRANSFER.toMillis());
        } else if (!PASSING.contains(failure.status())) {
            throw stopped(waitsFor);
        }
    }

    private ClusterException stopped(String reason) {
        return new ClusterException(
                mayHaveChanged
                        ? "the votes have moved only in part: " + reason + "; run the same command again to go on"
                        : "no takeover: " + reason);
    }
}
