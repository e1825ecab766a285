package io.trivet.simulation.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.node.Reconfigurable;
import io.trivet.server.raft.node.Voters;
import io.trivet.simulation.engine.SimulatedScheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes a simulated leader's configuration in JRaft's stages: catch up, joint, stable. */
public final class SimulatedVoters implements Reconfigurable {
    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    private final SimulatedScheduler scheduler;
    private final RaftMember member;
    private @Nullable Address catchingUp;

    public SimulatedVoters(SimulatedScheduler scheduler, RaftMember member) {
        this.scheduler = scheduler;
        this.member = member;
    }

    @Override
    public Address self() {
        return member.address();
    }

    @Override
    public long lastIndex() {
        return member.log().last();
    }

    @Override
    public Voters voters() {
        return member.configuration().voters();
    }

    @Override
    public Set<Address> configured(boolean observers) {
        if (!member.isLeader()) {
            throw FailureException.noLeader("this node does not lead");
        }
        return new HashSet<>(observers ? observers() : voters().current());
    }

    private List<Address> observers() {
        return member.configuration().observers();
    }

    @Override
    public CompletableFuture<Void> addVoter(Address added, int margin, long term) {
        if (!member.isLeader() || member.term() != term) {
            return failure("the leader has changed");
        }
        Deadline deadline = Deadline.after(RaftMember.ELECTION_TIMEOUT, scheduler);
        member.trace("begins the catch-up of n" + member.at(added).id());
        member.replication().catchUp(added);
        catchingUp = added;
        return await(
                        term,
                        () -> catchingUp == null || member.replication().lag(added) <= margin || deadline.hasPassed())
                .thenCompose(ended -> {
                    if (catchingUp == null || deadline.hasPassed()) {
                        return failure("it does not catch up");
                    }
                    catchingUp = null;
                    member.guards().givesVote(added);
                    return changeVoters(with(voters().current(), added));
                })
                .whenComplete((done, failure) -> {
                    catchingUp = null;
                    member.replication().catchUp(null);
                });
    }

    @Override
    public boolean cancelCatchUp(Address added) {
        boolean isCatchingUp = added.equals(catchingUp);
        catchingUp = null;
        return isCatchingUp;
    }

    @Override
    public CompletableFuture<Void> removeVoter(Address removed) {
        return changeVoters(without(voters().current(), removed));
    }

    @Override
    public CompletableFuture<Void> addObserver(Address added) {
        member.replication().catchUp(added);
        return change(new Configuration(voters(), with(observers(), added)))
                .whenComplete((done, failure) -> member.replication().catchUp(null));
    }

    @Override
    public CompletableFuture<Void> removeObserver(Address removed) {
        return change(new Configuration(voters(), without(observers(), removed)));
    }

    private CompletableFuture<Void> changeVoters(List<Address> next) {
        return change(new Configuration(new Voters(next, voters().current()), observers()));
    }

    private CompletableFuture<Void> change(Configuration next) {
        if (!member.isLeader() || !member.replication().isConfigurationCommitted()) {
            return failure("another change runs");
        }
        member.trace("configures " + next);
        member.replication().configure(next);
        return await(member.term(), member.replication()::isConfigurationCommitted);
    }

    private CompletableFuture<Void> await(long term, BooleanSupplier isDone) {
        if (!member.isLeader() || member.term() != term) {
            return failure("the leader has stepped down");
        } else if (isDone.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> pause = new CompletableFuture<>();
        scheduler.after(POLL_NANOS, () -> pause.complete(null));
        return pause.thenCompose(paused -> await(term, isDone));
    }

    private static CompletableFuture<Void> failure(String why) {
        return CompletableFuture.failedFuture(FailureException.unknown(why));
    }

    private static List<Address> with(List<Address> some, Address one) {
        return Stream.concat(some.stream(), Stream.of(one)).toList();
    }

    private static List<Address> without(List<Address> some, Address one) {
        return some.stream().filter(other -> !other.equals(one)).toList();
    }
}
