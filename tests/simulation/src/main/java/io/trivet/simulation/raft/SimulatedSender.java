package io.trivet.simulation.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.WriteSender;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Takes the batches of the real write queue to a simulated member's log, or over the simulated network to the leader's queue. */
final class SimulatedSender implements WriteSender {
    /** How long a member waits for another one's response before it closes their connection. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private record Appended(long term, CompletableFuture<List<Outcome>> outcomes) {}

    private final SimulatedScheduler scheduler;
    private final Network network;
    private final RaftMember member;
    private final Map<Integer, SimulatedLog> logs;
    private final Store store;
    private final ClusterClock clock;
    private final LongSupplier wallMillis;
    private final Executor appendThread;
    private final long createdAt;
    private final TreeMap<Long, Appended> appended = new TreeMap<>();

    SimulatedSender(
            SimulatedScheduler scheduler,
            Network network,
            RaftMember member,
            Map<Integer, SimulatedLog> logs,
            Store store,
            ClusterClock clock,
            LongSupplier wallMillis) {
        this.scheduler = scheduler;
        this.network = network;
        this.member = member;
        this.logs = logs;
        this.store = store;
        this.clock = clock;
        this.wallMillis = wallMillis;
        this.appendThread = scheduler.thread("raft-append");
        this.createdAt = scheduler.nanoTime();
    }

    @Override
    public Address self() {
        return member.address();
    }

    @Override
    public @Nullable Address leader() {
        RaftMember leader = member.leader();
        return leader == null ? null : leader.address();
    }

    /** No simulated entry takes time. */
    @Override
    public long advancedAt() {
        return createdAt;
    }

    /** As in JRaft, another thread appends the entry, and the member may have stopped leading by then. */
    @Override
    public CompletableFuture<List<Outcome>> append(List<Write> writes) {
        int level = store.level();
        byte[] entry = ProposalCodec.encode(clock.stamp(writes, wallMillis.getAsLong()), level);
        CompletableFuture<List<Outcome>> outcomes = new CompletableFuture<>();
        appendThread.execute(() -> {
            if (!member.isLeader()) {
                member.trace("refuses " + names(writes));
                outcomes.completeExceptionally(FailureException.noLeader("the leader is changing"));
                return;
            }
            long index = member.replication().append(entry);
            appended.put(index, new Appended(member.term(), outcomes));
            member.trace("appends entry " + index + ": " + names(writes));
        });
        return outcomes;
    }

    private static String names(List<Write> writes) {
        return writes.stream()
                .map(write -> write.command().getClass().getSimpleName())
                .collect(Collectors.joining(", "));
    }

    /** The request or its response may get lost, and then the outcome is unknown. */
    @Override
    public CompletableFuture<List<Outcome>> forward(Address leader, List<Write> writes, Deadline deadline) {
        int to = leader.port() - 1;
        SimulatedLog there = logs.get(to);
        if (there == null || there.scheduler().isKilled()) {
            return CompletableFuture.failedFuture(FailureException.noLeader("the leader refuses connections"));
        }
        member.trace("sends n" + to + " " + names(writes));
        Duration timeout = Duration.ofMillis(Math.max(1, deadline.remainingMillis()));
        CompletableFuture<List<Outcome>> response = new CompletableFuture<>();
        network.send(
                member.id(), to, () -> there.scheduler().after(0, () -> receive(to, there, writes, timeout, response)));
        return deadline.earlier(Deadline.after(RESPONSE_TIMEOUT, scheduler))
                .bound(response, () -> FailureException.unknown("the leader did not answer"));
    }

    /** Runs on the member that the message has reached. */
    private void receive(
            int at,
            SimulatedLog there,
            List<Write> writes,
            Duration timeout,
            CompletableFuture<List<Outcome>> response) {
        there.proposeForwarded(writes, timeout).whenComplete((outcomes, failure) -> {
            Runnable respond =
                    failure == null ? () -> response.complete(outcomes) : () -> response.completeExceptionally(failure);
            network.deliver(at, member.id(), () -> scheduler.after(0, respond));
        });
    }

    /** The store has applied an entry, which this process may have appended. */
    void applied(Entry entry, List<Outcome> outcomes) {
        Appended own = appended.remove(entry.index());
        if (own != null && own.term() == entry.term()) {
            own.outcomes().complete(outcomes);
        } else if (own != null) {
            lose(own);
        }
    }

    /** Another leader may still commit what this member has appended. */
    void leadsNoMore() {
        List<Appended> lost = List.copyOf(appended.values());
        appended.clear();
        lost.forEach(SimulatedSender::lose);
    }

    private static void lose(Appended entry) {
        entry.outcomes().completeExceptionally(FailureException.unknown("the leader could not finish the write"));
    }
}
