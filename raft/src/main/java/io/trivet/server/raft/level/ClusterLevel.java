package io.trivet.server.raft.level;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's {@link Level} on the leader, to the highest that all members report. It checks that when it begins to lead, and
 * twice a second. A {@link RequirementUpdate} follows each check.
 *
 * <p>The {@link Level#FLOOR} needs no report, only a quorum. A new, a restored and an old cluster all begin below it, and their leader
 * holds all other writes until its first check is over. So a new cluster whose members all respond has their level from its first write on.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class ClusterLevel {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLevel.class);

    /** The timeout of a raise. It fails sooner if this node stops leading. */
    private static final Duration RAISE_TIMEOUT = Duration.ofMinutes(1);

    private final Scheduler scheduler;
    private final Store store;
    private final Leadership leadership;
    private final Supplier<CompletableFuture<ClusterStatus>> members;
    private final Proposer proposer;
    private final RequirementUpdate requirement;

    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    /** Whether the running check has begun below the floor. */
    private volatile boolean holdsWrites;

    /** @param members asks all members for their status, and never fails */
    public ClusterLevel(
            Scheduler scheduler,
            Store store,
            Leadership leadership,
            Supplier<CompletableFuture<ClusterStatus>> members,
            Proposer proposer) {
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

    /** Whether this node leads, has applied the entries of all earlier leaders, and has raised the level to the floor. */
    public boolean mayAppend() {
        return leadership.isEstablished() && current() >= Level.FLOOR && !holdsWrites;
    }

    /** Checks with a status that was just taken, unless a check runs. */
    public void update(ClusterStatus found) {
        check(() -> CompletableFuture.completedFuture(found));
    }

    /** Asks the members and checks, or joins the check that runs. Never fails. */
    public CompletableFuture<?> check() {
        return check(members);
    }

    private synchronized CompletableFuture<?> check(Supplier<CompletableFuture<ClusterStatus>> probe) {
        if (running.isDone()) {
            holdsWrites = current() < Level.FLOOR;
            running = probe.get()
                    .thenCompose(found -> raise(found).thenCompose(done -> requirement.run(found)))
                    .whenComplete((done, failure) -> holdsWrites = false);
        }
        return running;
    }

    /** Never fails, as the next check tries again. */
    private CompletableFuture<?> raise(ClusterStatus found) {
        int reported = found.members().stream()
                .mapToInt(member -> member.status().level())
                .min()
                .orElse(0);
        int level = Math.max(Level.FLOOR, reported);
        if (level <= current() || !leadership.isEstablished()) {
            return CompletableFuture.completedFuture(null);
        }
        return proposer.proposeHere(new Command.RaiseLevel(level), Deadline.after(RAISE_TIMEOUT, scheduler))
                .thenRun(() -> LOG.info("the cluster has level {} now", current()))
                .exceptionally(failure -> null);
    }
}
