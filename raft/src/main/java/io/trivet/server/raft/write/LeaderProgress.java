package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.read.LongEntries;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Tells whether the leader is busy with a long entry, during which no write completes. A leader sees that in its store. A
 * follower asks for the leader's status while a message is outstanding. The responses also keep the connection from
 * falling silent, so the message lasts until the leader times it out. Thread-safe.
 */
public final class LeaderProgress {
    private static final int QUESTIONS_PER_TIMEOUT = 4;

    private final Scheduler scheduler;
    private final LongEntries longEntries;
    private final BiFunction<Address, Deadline, CompletableFuture<MemberStatus>> status;
    private final Duration timeout;

    /** When another leader last reported that it is applying entries. */
    private volatile long reportedAt;

    /**
     * @param status asks a member for its status
     * @param timeout the default timeout of writes
     */
    public LeaderProgress(
            Scheduler scheduler,
            LongEntries longEntries,
            BiFunction<Address, Deadline, CompletableFuture<MemberStatus>> status,
            Duration timeout) {
        this.scheduler = scheduler;
        this.longEntries = longEntries;
        this.status = status;
        this.timeout = timeout;
        this.reportedAt = scheduler.nanoTime();
    }

    /** See {@link WriteSender#advancedAt}. */
    long advancedAt() {
        return longEntries.advancedAtOr(reportedAt);
    }

    /** Asks the leader periodically until a message has its response. A response that comes soon causes no question. */
    void follow(Address leader, CompletableFuture<?> response) {
        Scheduler.Timeout next = Deadline.after(timeout.dividedBy(QUESTIONS_PER_TIMEOUT), scheduler)
                .then(() -> {
                    status.apply(leader, Deadline.after(timeout, scheduler)).thenAccept(this::record);
                    follow(leader, response);
                });
        response.whenComplete((done, failure) -> next.cancel());
    }

    private void record(MemberStatus leader) {
        if (leader.role() == Role.LEADER && leader.committedIndex() > leader.appliedIndex() && !leader.hangs()) {
            reportedAt = scheduler.nanoTime();
        }
    }
}
