package io.trivet.simulation.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.level.LevelGate;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.ReadBarrier;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.QueueMetrics;
import io.trivet.server.raft.write.WriteQueue;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The replicated log of one process, with the real write queue, read barrier, store, cluster level and cluster clock. */
public final class SimulatedLog implements ReplicatedLog, Replica {
    private static final Duration ROUND = Duration.ofMillis(500);

    /** Shared, because nothing here reads the metrics, and creating them is slow. */
    private static final QueueMetrics METRICS = new QueueMetrics(new Metrics());

    private static final int MAX_WRITES = 1_000;

    private record Waiter(BooleanSupplier isDue, CompletableFuture<Void> future) {}

    private final SimulatedScheduler scheduler;
    private final Network network;
    private final RaftMember member;
    private final Map<Integer, SimulatedLog> logs;
    private final Store store;
    private final IntSupplier highestLevel;
    private final Runnable leads;
    private final Leadership leadership;
    private final ClusterClock clock;
    private final TimerThread timer;
    private final RoundTrip roundTrip;
    private final SimulatedSender sender;
    private final ClusterLevel level;
    private final WriteQueue writes;
    private final ReadBarrier barrier;
    private final LevelGate gate;

    private final List<Waiter> waiters = new ArrayList<>();

    /**
     * @param logs the logs of the processes that the members' names resolve to, by their ids
     * @param wallMillis the wall clock of this node, which may be wrong
     * @param highestLevel the highest level that all members support
     * @param leads called when this node begins to lead
     */
    public SimulatedLog(
            SimulatedScheduler scheduler,
            Network network,
            RaftMember member,
            Map<Integer, SimulatedLog> logs,
            Store store,
            LongSupplier wallMillis,
            IntSupplier highestLevel,
            Runnable leads) {
        this.scheduler = scheduler;
        this.network = network;
        this.member = member;
        this.logs = logs;
        this.store = store;
        this.highestLevel = highestLevel;
        this.leads = leads;
        this.leadership = new Leadership(
                scheduler, "n" + member.id(), peer -> null, new LeaderConnection(scheduler), ignored -> {});
        this.clock = new ClusterClock(store::time, leadership, scheduler::nanoTime);
        this.timer = scheduler.timer("raft-timer");
        this.roundTrip = new RoundTrip(scheduler);
        this.sender = new SimulatedSender(scheduler, network, member, logs, store, clock, wallMillis);
        this.level = new ClusterLevel(scheduler, store, leadership, this::members, sender);
        this.writes = new WriteQueue(
                scheduler,
                timer,
                roundTrip,
                sender,
                level::mayAppend,
                METRICS,
                MAX_WRITES,
                Integer.MAX_VALUE,
                RaftMember.ELECTION_TIMEOUT);
        this.barrier = new ReadBarrier(scheduler, timer, roundTrip, this::startRound, this::late);
        this.gate = new LevelGate(store, deadline -> readBarrier(deadline, Runnable::run));
        leadership.onSuccession(roundTrip::reset);
        leadership.onSuccession(writes::leaderChanged);
        leadership.onSuccession(() -> timer.execute(() -> level.check().thenRun(writes::leaderChanged)));
    }

    /** Starts taking part in the cluster. */
    public void start(Guards guards) {
        member.start(scheduler, this, guards, store.appliedIndex());
        timer.every(Duration.ofSeconds(1), () -> {
            if (level.current() < Level.NEWEST && leadership.isEstablished()) {
                members().thenAccept(level::update);
            }
        });
        timer.every(
                Duration.ofSeconds(1),
                () -> readBarrier(Deadline.after(Duration.ofSeconds(1), scheduler), Runnable::run));
    }

    public SimulatedScheduler scheduler() {
        return scheduler;
    }

    public Leadership leadership() {
        return leadership;
    }

    public ClusterLevel level() {
        return level;
    }

    public Proposer proposer() {
        return sender;
    }

    // Writes

    @Override
    public CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        return gate.pass(write.level(), deadline, () -> writes.propose(write, outcomeBytes, deadline, thread));
    }

    @Override
    public CompletableFuture<Outcome> renew(Write write, Deadline deadline, BooleanSupplier canLive, Executor thread) {
        return writes.renew(write, deadline, canLive, thread);
    }

    CompletableFuture<List<Outcome>> proposeForwarded(List<Write> forwarded, Duration timeout) {
        return writes.proposeForwarded(forwarded, Deadline.after(timeout, scheduler));
    }

    /**
     * A cluster status in which one member represents all. It arrives after a short delay, and has the level that all
     * members support.
     */
    private CompletableFuture<ClusterStatus> members() {
        int understood = Math.max(store.level(), highestLevel.getAsInt());
        Address address = new Address("member", 1);
        MemberStatus status = new MemberStatus(
                Role.FOLLOWER,
                0,
                null,
                0,
                0,
                0,
                "",
                understood,
                store.level(),
                "",
                LoadingProgress.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                new Integrity(Integrity.Check.NONE, false, null),
                MemberStatus.Candidacy.DEFAULT,
                false,
                MemberStatus.UNKNOWN_SPACE,
                RootToken.UNKNOWN);
        MemberView all = new MemberView(new NodeConfig.Member("all", address, address), false, status, 0);
        return CompletableFuture.supplyAsync(() -> new ClusterStatus(null, 0, 0, store.level(), List.of(all)), timer);
    }

    // Callbacks from the member, on the apply thread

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
            sender.applied(entries.get(i), outcomes.get(i));
        }
        wake();
    }

    @Override
    public void install(Snapshot snapshot) {
        store.replaceWith(snapshot.directory());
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
        leadership.stopped(Leadership.End.LOSS, "another leads");
        sender.leadsNoMore();
    }

    @Override
    public void follows(RaftMember leader, long term) {
        leadership.following(leader.address(), term);
    }

    // Reads

    @Override
    public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
        return barrier.await(deadline, thread);
    }

    private FailureException late() {
        return member.leader() == null
                ? FailureException.noLeader("the read was not confirmed in time")
                : FailureException.late("the read was not confirmed in time");
    }

    private void startRound(Consumer<Result> done) {
        RaftMember leader = member.leader();
        if (leader == null) {
            done.accept(member.isLeaderless() ? Result.NO_LEADER : Result.RETRY);
            return;
        }
        CompletableFuture<Void> round = new CompletableFuture<>();
        Deadline.after(ROUND, scheduler)
                .bound(round, () -> FailureException.noLeader("the round took too long"))
                .whenComplete((confirmed, failure) -> done.accept(failure == null ? Result.CONFIRMED : Result.RETRY));
        TermConfirmation own = member.guards().confirmations().own();
        if (leader == member) {
            member.replication().readIndex(own).thenAccept(index -> reach(index, round));
        } else {
            int to = leader.id();
            Consumer<Long> respond =
                    index -> network.deliver(to, member.id(), () -> scheduler.after(0, () -> reach(index, round)));
            network.send(member.id(), to, () -> {
                SimulatedLog there = logs.get(to);
                if (there != null) {
                    there.scheduler.after(
                            0, () -> there.member.replication().readIndex(own).thenAccept(respond));
                }
            });
        }
    }

    private void reach(long index, CompletableFuture<Void> round) {
        if (index < 0) {
            round.completeExceptionally(FailureException.noLeader("that member does not lead"));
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
        long last = member.log().synced();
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
                        throw FailureException.noLeader("the leader has changed meanwhile");
                    }
                    return store.revisionUpTo(last);
                });
    }

    @Override
    public @Nullable Duration staleness() {
        return barrier.staleness();
    }

    @Override
    public long clusterMillis() {
        return clock.millis();
    }

    @Override
    public boolean isLeader() {
        return member.isLeader();
    }
}
