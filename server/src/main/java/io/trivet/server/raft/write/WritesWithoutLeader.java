package io.trivet.server.raft.write;

import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.FailureException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds writes that no leader has taken. They may be tried again as soon as this node knows another leader, and now and
 * then with the same one: it may have been unreachable for a moment, or not ready yet. Thread-safe; nothing blocks.
 */
final class WritesWithoutLeader {
    /** After so many looks without another leader, writes are tried again with the same one. */
    private static final int PATIENCE = 5;

    private record PendingWrite(Deadline until, FailureException failure, CompletableFuture<Void> next) {}

    private final Supplier<@Nullable PeerId> leader;
    private final BooleanSupplier isStopping;
    private final Executor later;
    private final int maxWaiting;

    private List<PendingWrite> waiting = new ArrayList<>();
    private @Nullable PeerId tried;
    private int looks;

    /**
     * @param leader the leader that this node knows, null for none
     * @param isStopping whether there is nothing to wait for any more
     * @param later runs a task ten milliseconds later; at once only if the node is stopping
     * @param maxWaiting how many writes may wait; more fail
     */
    WritesWithoutLeader(Supplier<@Nullable PeerId> leader, BooleanSupplier isStopping, Executor later, int maxWaiting) {
        this.leader = leader;
        this.isStopping = isStopping;
        this.later = later;
        this.maxWaiting = maxWaiting;
    }

    /**
     * Completes when a write may be tried again.
     *
     * @param asked the leader that has not taken it, null if none was known
     * @param failure what the future fails with when the deadline has passed
     */
    CompletableFuture<Void> await(@Nullable PeerId asked, Deadline until, FailureException failure) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        synchronized (this) {
            if (waiting.size() >= maxWaiting) {
                return CompletableFuture.failedFuture(failure);
            }
            waiting.add(new PendingWrite(until, failure, next));
            if (waiting.size() > 1) {
                return next;
            }
            tried = asked;
            looks = 0;
        }
        later.execute(this::look);
        return next;
    }

    /** Has all that wait try again now, as the node stops. */
    void release() {
        List<PendingWrite> all;
        synchronized (this) {
            all = waiting;
            waiting = new ArrayList<>();
        }
        all.forEach(each -> each.next().complete(null));
    }

    private void look() {
        List<PendingWrite> late = new ArrayList<>();
        List<PendingWrite> ready = List.of();
        boolean goesOn;
        synchronized (this) {
            looks++;
            PeerId known = leader.get();
            if (isStopping.getAsBoolean() || (known != null && (!known.equals(tried) || looks >= PATIENCE))) {
                ready = waiting;
                waiting = new ArrayList<>();
            } else {
                waiting.removeIf(each -> each.until().hasPassed() && late.add(each));
            }
            goesOn = !waiting.isEmpty();
        }
        if (goesOn) {
            later.execute(this::look);
        }
        late.forEach(each -> each.next().completeExceptionally(each.failure()));
        ready.forEach(each -> each.next().complete(null));
    }
}
