package io.trivet.server.cli.takeover;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.Takeover;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.Installation;
import io.trivet.server.text.Durations;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks one node for the plan and for the takeover. Retries a call while the members settle or the node restarts. */
final class TakeoverCalls {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(45);
    private static final String MAJORITY_ANSWERS = "majority_answers";
    private static final Set<String> TRANSIENT_CODES = Set.of("not_settled", "starting", "stopping");

    private final URI node;
    private final TrivetClient client;
    private final Consumer<String> out;
    private boolean hasResponded;
    private boolean hasWaited;
    private boolean mayBeDone;

    /** @param client a client for that node alone, without retries of its own */
    TakeoverCalls(URI node, TrivetClient client, Consumer<String> out) {
        this.node = node;
        this.client = client;
        this.out = out;
    }

    /** Sends one request, and fails only if a quorum responds. */
    void requireNoQuorum() throws ClusterException {
        try {
            client.takeoverPlan();
        } catch (TrivetException e) {
            if (e.code().equals(MAJORITY_ANSWERS)) {
                throw refusal(e);
            }
        }
    }

    /**
     * Returns what a takeover would do. If another operator has just made one, returns that takeover, with its ID.
     *
     * @param lost the lost members from the command line; null if it names none
     */
    Takeover plan(@Nullable List<String> lost) throws ClusterException, InterruptedException {
        Instant earliest = Instant.now().minus(RETRY_TIMEOUT);
        return withRetries(() -> {
            try {
                return client.takeoverPlan();
            } catch (TrivetException e) {
                Takeover last = e.code().equals(MAJORITY_ANSWERS) ? lastTakeover() : null;
                if (last != null
                        && (lost != null ? MemberLists.areSame(lost, last.lost()) : isAwaited(last, earliest))) {
                    return last;
                }
                throw e;
            }
        });
    }

    /** The cluster's last takeover. Null if there was none, or if a member that it left out has been added again. */
    private @Nullable Takeover lastTakeover() {
        ClusterStatus status = client.status();
        Takeover last = status.takeover();
        boolean isBack = last != null
                && status.members().stream()
                        .anyMatch(member -> last.lost().contains(member.id()) && MemberProgress.responds(member));
        return isBack ? null : last;
    }

    private boolean isAwaited(Takeover takeover, Instant earliest) {
        Instant time = takeover.time();
        return hasWaited && time != null && time.isAfter(earliest);
    }

    Takeover takeOver(List<String> lost) throws ClusterException, InterruptedException {
        return withRetries(() -> client.takeOver(lost));
    }

    private Takeover withRetries(Supplier<Takeover> call) throws ClusterException, InterruptedException {
        PollTimeout timeout = new PollTimeout(RETRY_TIMEOUT);
        while (true) {
            try {
                Takeover response = call.get();
                hasResponded = true;
                return response;
            } catch (TrivetException e) {
                hasResponded |= e.status() != 0;
                mayBeDone |= e instanceof OutcomeUnknownException;
                if (!isTransient(e) || !timeout.pause()) {
                    throw refusal(e);
                } else if (!hasWaited) {
                    hasWaited = true;
                    out.accept("Waiting for up to " + Durations.format(RETRY_TIMEOUT) + ": " + ClientFailure.detail(e));
                }
            }
        }
    }

    private boolean isTransient(TrivetException failure) {
        return failure.status() == 0
                ? hasResponded || mayBeDone
                : failure.status() == 504 || TRANSIENT_CODES.contains(failure.code());
    }

    private ClusterException refusal(TrivetException failure) {
        String reason = reason(failure);
        if (mayBeDone) {
            return new ClusterException("it is not known whether the takeover is decided: " + reason + "; look with "
                    + Installation.command("status") + ", or run the same command again");
        }
        return new ClusterException(failure.status() == 0 ? reason : "no takeover: " + reason);
    }

    private String reason(TrivetException failure) {
        return switch (failure.code()) {
            case "" -> ClientFailure.sentence(failure);
            case "no_leader" ->
                node + " does not know this token, and has no leader to ask; use the root token, or a token with"
                        + " operate that this node knows";
            default -> failure.detail();
        };
    }
}
