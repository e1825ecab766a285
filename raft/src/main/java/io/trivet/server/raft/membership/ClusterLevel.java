package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's {@link Level} once every member's version understands a higher one. The leader checks this twice a
 * second, and at once when a request needs it, so that a new cluster can do everything from its first write on.
 * A {@link RequirementUpdate} follows each check, so that write also finds the cluster closed.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class ClusterLevel {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLevel.class);

    /** The timeout of a raise. It fails sooner if this node stops leading. */
    private static final Duration RAISE_TIMEOUT = Duration.ofMinutes(1);

    /** Asks all members for their status: {@link ClusterProbe} in a node. Never fails. */
    public interface Probe {
        CompletableFuture<ClusterStatus> ask();
    }

    private final Scheduler scheduler;
    private final Store store;
    private final Leadership leadership;
    private final Probe members;
    private final Proposer proposer;
    private final RequirementUpdate requirement;

    private CompletableFuture<ClusterStatus> running = CompletableFuture.completedFuture(null);

    /** @param store has the cluster's level */
    public ClusterLevel(Scheduler scheduler, Store store, Leadership leadership, Probe members, Proposer proposer) {
        this.scheduler = scheduler;
        this.store = store;
        this.leadership = leadership;
        this.members = members;
        this.proposer = proposer;
        this.requirement = new RequirementUpdate(scheduler, store, leadership, proposer);
    }

    /** The cluster's level in this node's store. */
    public int current() {
        return store.level();
    }

    /** Raises the level if this node leads and all members have reported that they understand a higher one. */
    public synchronized void update(ClusterStatus found) {
        if (running.isDone()) {
            running = follow(found);
        }
    }

    /**
     * Whether a write of a level has to wait for {@link #require}. On the leader, the first write of a cluster waits too;
     * otherwise chance would decide whether it is revision 1 or 2.
     */
    public boolean holdsBack(int needed) {
        int level = current();
        return needed > level || (level < Level.NEWEST && store.revision() == 0 && leadership.isEstablished());
    }

    /**
     * Makes sure that all members understand a level and, if this node leads, that the cluster has it.
     *
     * @return fails with {@link Failure.Unavailable} when a member is too old, or may be, and at the deadline
     */
    public CompletableFuture<Void> require(int needed, Deadline deadline) {
        return !holdsBack(needed)
                ? CompletableFuture.completedFuture(null)
                : deadline.bound(askAndRaise().thenAccept(found -> check(needed, found)), ClusterLevel::notRaised);
    }

    /** The failure of a write whose deadline passes while it waits for {@link #require}. */
    public static FailureException notRaised() {
        return FailureException.noLeader("the cluster's level was not raised in time");
    }

    /**
     * Asks the members, and raises the level if all understand a higher one. Callers that come meanwhile share the
     * result.
     */
    synchronized CompletableFuture<ClusterStatus> askAndRaise() {
        if (running.isDone()) {
            running = members.ask().thenCompose(this::follow);
        }
        return running;
    }

    private CompletableFuture<ClusterStatus> follow(ClusterStatus found) {
        return raise(found).thenCompose(requirement::run).thenApply(done -> found);
    }

    private CompletableFuture<ClusterStatus> raise(ClusterStatus found) {
        int understood = found.members().stream()
                .mapToInt(member -> member.status().level())
                .min()
                .orElse(0);
        if (understood <= current() || !leadership.isEstablished()) {
            return CompletableFuture.completedFuture(found);
        }
        Deadline deadline = Deadline.after(RAISE_TIMEOUT, scheduler);
        return proposer.proposeHere(new Command.RaiseLevel(understood), deadline)
                .handle((outcome, failure) -> {
                    if (failure == null) {
                        LOG.info("the cluster has level {} now, as all members understand it", understood);
                    }
                    return found; // after a failure the next check tries again
                });
    }

    private void check(int needed, ClusterStatus found) {
        if (Math.max(current(), found.level()) >= needed) {
            return;
        }
        String outdated =
                names(found, member -> isReachable(member) && member.status().level() < needed);
        if (!outdated.isEmpty()) {
            throw FailureException.unavailable(
                    Cause.UPGRADE_ALL_MEMBERS,
                    "this needs a newer version of Trivet on every member: upgrade " + outdated);
        }
        String silent = names(found, member -> !isReachable(member));
        if (!silent.isEmpty()) {
            throw FailureException.unavailable(
                    Cause.MEMBER_UNREACHABLE,
                    "this begins to work once every member has reported its version, and there is no response from "
                            + silent);
        }
    }

    private static boolean isReachable(MemberView member) {
        return member.status().role() != Role.UNREACHABLE;
    }

    private static String names(ClusterStatus found, Predicate<MemberView> which) {
        return found.members().stream()
                .filter(which)
                .map(view -> view.member().id())
                .collect(Collectors.joining(", "));
    }
}
