package io.trivet.simulation.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The log as one process of a member has it, with the real store and the real clock of the cluster behind it. */
public final class SimulatedLog implements ReplicatedLog, Replica {
    private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();
    private static final Duration ROUND = Duration.ofMillis(500);

    /** How long a member waits for another one's answer before it closes their connection. */
    private static final Duration SILENCE = Duration.ofSeconds(3);

    /** As long as a write waits for the next leader. */
    private static final Duration PATIENCE = RaftMember.ELECTION_TIMEOUT.multipliedBy(2);

    /** Writes that go into one entry; none of them is in the log yet. */
    private record Batch(List<Write> writes, List<CompletableFuture<Outcome>> outcomes) {}

    private record Appended(long term, List<CompletableFuture<Outcome>> outcomes) {}

    private record Waiter(BooleanSupplier isDue, CompletableFuture<Void> future) {}

    private final SimulatedScheduler scheduler;
    private final Network network;
    private final RaftMember member;
    private final List<SimulatedLog> logs;
    private final Store store;
    private final LongSupplier wallMillis;
    private final IntSupplier highestLevel;
    private final Runnable leads;
    private final Leadership leadership;
    private final ClusterClock clock;
    private final Executor proposer;

    private final List<Batch> batches = new ArrayList<>();
    private final TreeMap<Long, Appended> appended = new TreeMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable Long confirmedAt;

    /**
     * @param logs of the processes that run now, by the ids of their members
     * @param wallMillis the wall clock of this node, which may be wrong
     * @param highestLevel that all members understand
     * @param leads called when this node begins to lead
     */
    public SimulatedLog(
            SimulatedScheduler scheduler,
            Network network,
            RaftMember member,
            List<SimulatedLog> logs,
            Store store,
            LongSupplier wallMillis,
            IntSupplier highestLevel,
            Runnable leads) {
        this.scheduler = scheduler;
        this.network = network;
        this.member = member;
        this.logs = logs;
        this.store = store;
        this.wallMillis = wallMillis;
        this.highestLevel = highestLevel;
        this.leads = leads;
        this.leadership = new Leadership(scheduler, "n" + member.id(), peer -> null);
        this.clock = new ClusterClock(store::time, leadership, scheduler::nanoTime);
        this.proposer = scheduler.thread("raft-propose");
    }

    /** Takes part in the cluster from now on. */
    public void start() {
        member.start(scheduler, this, store.appliedIndex());
        scheduler
                .timer("raft-fresh")
                .every(
                        Duration.ofSeconds(1),
                        () -> readBarrier(Deadline.after(Duration.ofSeconds(1), scheduler), Runnable::run));
    }

    // Writes

    @Override
    public CompletableFuture<Outcome> propose(Write write, Deadline deadline, Executor thread) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Deadline patience = deadline.earlier(Deadline.after(PATIENCE, scheduler));
        thread.execute(() -> propose(write, deadline, patience, outcome));
        return outcome;
    }

    private void propose(Write write, Deadline deadline, Deadline patience, CompletableFuture<Outcome> outcome) {
        RaftMember leader = member.leader();
        CompletableFuture<Outcome> attempt = leader == null
                ? CompletableFuture.failedFuture(noLeader("the cluster has no leader now"))
                : deadline.bound(
                        leader == member ? append(write) : forward(leader, write),
                        () -> FailureException.unknown("the deadline passed before the write was known to be applied"));
        attempt.whenComplete((done, failure) -> {
            if (failure == null) {
                outcome.complete(done);
            } else if (Failure.causeOf(failure) == Cause.NO_LEADER && !patience.hasPassed()) {
                scheduler.after(RETRY_NANOS, () -> propose(write, deadline, patience, outcome));
            } else {
                outcome.completeExceptionally(failure);
            }
        });
    }

    /** The answer may get lost, and then the outcome is not known. */
    private CompletableFuture<Outcome> forward(RaftMember leader, Write write) {
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        int to = leader.id();
        network.send(member.id(), to, () -> {
            SimulatedLog there = logs.get(to);
            there.scheduler.after(
                    0,
                    () -> there.append(write)
                            .whenComplete((outcome, failure) -> network.send(
                                    to,
                                    member.id(),
                                    () -> scheduler.after(0, () -> {
                                        if (failure == null) {
                                            answer.complete(outcome);
                                        } else {
                                            answer.completeExceptionally(failure);
                                        }
                                    }))));
        });
        return Deadline.after(SILENCE, scheduler)
                .bound(answer, () -> FailureException.unknown("the connection to the leader was lost"));
    }

    /** Appends a write if this node leads. Completes when it is applied here, or this node leads no more. */
    private CompletableFuture<Outcome> append(Write write) {
        if (!member.isLeader()) {
            return CompletableFuture.failedFuture(noLeader("this node does not lead"));
        }
        int highest = Math.max(store.level(), highestLevel.getAsInt());
        boolean isRaised = store.level() < highest;
        if ((isRaised || write.level() >= Level.EXPIRY) && !leadership.isEstablished()) {
            return CompletableFuture.failedFuture(noLeader("this node does not lead yet"));
        } else if (write.level() > highest) {
            return CompletableFuture.failedFuture(
                    FailureException.unavailable(Cause.UPGRADE_ALL_MEMBERS, "a member does not understand the write"));
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        if (isRaised) {
            add(new Write(new Command.RaiseLevel(highest)), new CompletableFuture<>());
        }
        add(write, outcome);
        proposer.execute(this::appendNext);
        return outcome;
    }

    private void add(Write write, CompletableFuture<Outcome> outcome) {
        Batch last = batches.isEmpty() ? null : batches.get(batches.size() - 1);
        if (last == null || !write.sharesEntry() || !last.writes().get(0).sharesEntry()) {
            last = new Batch(new ArrayList<>(), new ArrayList<>());
            batches.add(last);
        }
        last.writes().add(write);
        last.outcomes().add(outcome);
    }

    /** One entry at a time: the level that the one before raises decides the format of the next. */
    private void appendNext() {
        if (batches.isEmpty() || !appended.isEmpty()) {
            return;
        }
        Batch next = batches.remove(0);
        if (!member.isLeader()) {
            next.outcomes().forEach(outcome -> outcome.completeExceptionally(noLeader("the leader is changing")));
            appendNext();
            return;
        }
        boolean needsTime = next.writes().stream()
                .anyMatch(write -> write.level() >= Level.EXPIRY || write.idempotencyKey() != null);
        long time = needsTime && leadership.isEstablished() ? clock.millis() : 0;
        byte[] data = ProposalCodec.encode(new Proposal(wallMillis.getAsLong(), time, next.writes()), store.level());
        long term = member.term();
        long index = member.append(data);
        appended.put(index, new Appended(term, next.outcomes()));
        member.trace("appends entry " + index + ": "
                + next.writes().stream()
                        .map(write -> write.command().getClass().getSimpleName())
                        .collect(Collectors.joining(", ")));
    }

    private static FailureException noLeader(String why) {
        return FailureException.noLeader(why);
    }

    // What the member tells, on the apply thread

    @Override
    public void apply(List<RaftEntry> committed) {
        List<Entry> entries = new ArrayList<>();
        for (RaftEntry entry : committed) {
            if (entry.data().length > 0 && entry.index() > store.appliedIndex()) {
                entries.add(new Entry(entry.index(), entry.term(), ByteBuffer.wrap(entry.data())));
            }
        }
        List<List<Outcome>> outcomes = store.apply(entries);
        clock.entriesApplied();
        for (int i = 0; i < entries.size(); i++) {
            Appended own = appended.remove(entries.get(i).index());
            if (own != null && own.term() == entries.get(i).term()) {
                complete(own, outcomes.get(i));
            }
        }
        wake();
        proposer.execute(this::appendNext);
    }

    private static void complete(Appended own, List<Outcome> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            own.outcomes().get(i).complete(outcomes.get(i));
        }
    }

    @Override
    public void install(Snapshot snapshot) {
        store.replaceWith(snapshot.folder());
        clock.entriesApplied();
        wake();
    }

    @Override
    public void leads(long term) {
        leadership.started(term);
        leads.run();
    }

    @Override
    public void leadsNoMore() {
        leadership.stopped(new Status(RaftError.EHIGHERTERMREQUEST, "another leads"));
        List<Appended> lost = List.copyOf(appended.values());
        appended.clear();
        lost.forEach(entry -> entry.outcomes()
                .forEach(outcome -> outcome.completeExceptionally(
                        FailureException.unknown("the leader could not finish the write"))));
        proposer.execute(this::appendNext);
    }

    // Reads

    @Override
    public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
        CompletableFuture<Void> fresh = new CompletableFuture<>();
        thread.execute(() -> startRound(deadline, fresh));
        return deadline.bound(
                fresh,
                () -> member.leader() == null
                        ? noLeader("the read was not confirmed in time")
                        : FailureException.late("the read was not confirmed in time"));
    }

    private void startRound(Deadline deadline, CompletableFuture<Void> fresh) {
        if (deadline.hasPassed()) {
            return;
        }
        if (member.isLeaderless()) {
            fresh.completeExceptionally(noLeader("the cluster has no leader now"));
            return;
        }
        long begun = scheduler.nanoTime();
        CompletableFuture<Void> round = new CompletableFuture<>();
        Deadline.after(ROUND, scheduler)
                .bound(round, () -> noLeader("the round took too long"))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        confirmedAt = confirmedAt == null ? begun : (Long) Math.max(confirmedAt, begun);
                        fresh.complete(null);
                    } else {
                        scheduler.after(RETRY_NANOS, () -> startRound(deadline, fresh));
                    }
                });
        RaftMember leader = member.leader();
        if (leader == member) {
            member.readIndex(index -> reach(index, round));
        } else if (leader != null) {
            int to = leader.id();
            network.send(
                    member.id(),
                    to,
                    () -> logs.get(to)
                            .scheduler
                            .after(
                                    0,
                                    () -> leader.readIndex(index -> network.send(
                                            to, member.id(), () -> scheduler.after(0, () -> reach(index, round))))));
        }
    }

    private void reach(long index, CompletableFuture<Void> round) {
        if (index < 0) {
            round.completeExceptionally(noLeader("that member does not lead"));
        } else {
            await(() -> member.applied() >= index, round);
        }
    }

    private void await(BooleanSupplier isDue, CompletableFuture<Void> future) {
        waiters.add(new Waiter(isDue, future));
        wake();
    }

    private void wake() {
        List<Waiter> due =
                waiters.stream().filter(waiter -> waiter.isDue().getAsBoolean()).toList();
        waiters.removeAll(due);
        due.forEach(waiter -> waiter.future().complete(null));
    }

    @Override
    public CompletableFuture<Void> revisionReached(long revision, Deadline deadline) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        await(() -> store.revision() >= revision, reached);
        return deadline.bound(reached, () -> FailureException.late("this node did not reach the revision"));
    }

    @Override
    public CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread) {
        long term = member.term();
        long last = member.synced();
        if (member.isLeader() || member.applied() >= last) {
            return CompletableFuture.completedFuture(store.revision());
        }
        CompletableFuture<Void> applied = new CompletableFuture<>();
        return readBarrier(deadline, thread)
                .thenCompose(confirmed -> {
                    await(() -> member.applied() >= last, applied);
                    return deadline.bound(applied, () -> FailureException.late("this node is behind"));
                })
                .thenApply(done -> {
                    if (member.term() != term) {
                        throw noLeader("the leader has changed meanwhile");
                    }
                    return store.revisionUpTo(last);
                });
    }

    @Override
    public @Nullable Duration staleness() {
        return confirmedAt == null ? null : Duration.ofNanos(scheduler.nanoTime() - confirmedAt);
    }

    @Override
    public long timeMillis() {
        return clock.millis();
    }

    @Override
    public boolean isLeader() {
        return member.isLeader();
    }
}
