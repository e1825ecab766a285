package io.trivet.simulation.cluster;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.admin.LeaderAccess;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.membership.Electorate;
import io.trivet.server.raft.membership.MemberChanges;
import io.trivet.server.raft.membership.MemberSource;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.read.Confirmations;
import io.trivet.server.raft.rejoin.Rejoins;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.Configuration;
import io.trivet.simulation.raft.Guards;
import io.trivet.simulation.raft.RaftEntry;
import io.trivet.simulation.raft.RaftMember;
import io.trivet.simulation.raft.SimulatedLog;
import io.trivet.simulation.raft.SimulatedVoters;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.ProposalCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The production code with which one process changes the members, and distinguishes their instances. */
public final class SimulatedMembers implements Guards, MemberSource, Rejoins.Peers {
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration STATUS_INTERVAL = Duration.ofMillis(500);

    private final Machine machine;
    private final RaftMember member;
    private final Store store;
    private final NodeIdentity identity;
    private final Members members;
    private final IdentityCheck identities;
    private final MemberChanges changes;
    private final Rejoins rejoins;
    private final Confirmations confirmations;

    SimulatedMembers(Machine machine, RaftMember member, SimulatedLog log, Store store) {
        NodeConfig config = machine.config();
        SimulatedScheduler scheduler = log.scheduler();
        this.machine = machine;
        this.member = member;
        this.store = store;
        identity = machine.identity();
        members = new Members(store, Objects.requireNonNull(identity.incarnation()), identity.instance(), config);
        identities = new IdentityCheck(config, machine::identity);
        identities.admitted(members::counted);
        TimerThread thread = scheduler.timer("raft-members");
        VoterReconciler voters = new VoterReconciler(
                scheduler,
                new SimulatedVoters(scheduler, member),
                this,
                log.leadership(),
                new LeaderDrain(scheduler),
                log.proposer(),
                thread);
        changes = new MemberChanges(members, log.level(), voters, this::ask, thread);
        rejoins = new Rejoins(scheduler, config, members, log.leadership(), changes, this, id -> {
            machine.trace("lets " + id + " rejoin");
            return true;
        });
        confirmations = new Confirmations(identity.instance(), log.leadership(), voters, member.logState());
        thread.every(INTERVAL, voters);
        log.leadership().onSuccession(() -> thread.execute(voters::countVoters));
        LeaderAccess access = new LeaderAccess(scheduler, config.nodeId(), RaftMember.ELECTION_TIMEOUT);
        thread.every(STATUS_INTERVAL, () -> {
            Electorate electorate = voters.electorate(log.leadership().leadingTerm());
            ClusterStatus.MemberView successor = electorate == null ? null : access.successor(ask().join(), electorate);
            if (successor != null) {
                member.handOver(successor.member().raft());
            }
        });
    }

    public MemberChanges changes() {
        return changes;
    }

    Rejoins rejoins() {
        return rejoins;
    }

    /**
     * The node's introduction, which claims a quorum whenever the node knows a leader. That is more often than a real
     * node does.
     */
    Introduction introduction() {
        return new Introduction(
                identity, current(), store.level(), member.leader() != null, members.appliedTerm(), "", false, false);
    }

    // The other members

    @Override
    public Membership current() {
        return members.current();
    }

    @Override
    public MemberStatus statusOf(Member listed) {
        Machine other = machine.at(Members.raft(listed));
        if (!other.member().runs() || !machine.reaches(other) || !connectsTo(other.member())) {
            return MemberStatus.UNREACHABLE;
        }
        long applied = other.member().applied();
        RaftMember leader = other.member().leader();
        List<String> unreachable = machine.config().members().stream()
                .filter(any -> !other.reaches(other.at(any.raft())))
                .map(NodeConfig.Member::id)
                .toList();
        return new MemberStatus(
                Role.FOLLOWER,
                0,
                leader == null ? null : "n" + leader.id(),
                applied,
                applied,
                0,
                "",
                store.level(),
                store.level(),
                "",
                LoadingProgress.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                new Integrity(Integrity.Check.NONE, false, null),
                new MemberStatus.Candidacy(0, unreachable, "", other.isCutOff()),
                false,
                MemberStatus.UNKNOWN_SPACE,
                RootToken.UNKNOWN);
    }

    public CompletableFuture<ClusterStatus> ask() {
        List<ClusterStatus.MemberView> views = current().members().stream()
                .map(listed -> new ClusterStatus.MemberView(
                        machine.at(Members.raft(listed)).config().self(), listed.observer(), statusOf(listed), 0))
                .toList();
        return CompletableFuture.completedFuture(new ClusterStatus(null, 0, 0, store.level(), views));
    }

    @Override
    public CompletableFuture<NodeIdentity> identify(Address at, Deadline deadline) {
        return deadline.bound(machine.ask(at, Machine::identity), () -> FailureException.late("it is silent"));
    }

    // The guards of Raft

    @Override
    public NodeIdentity identity() {
        return identity;
    }

    @Override
    public Configuration first() {
        return Configuration.of(members.firstVoters(), List.of());
    }

    @Override
    public boolean connectsTo(RaftMember other) {
        return members.counted().removed().isEmpty()
                || !identities.isReplaced(
                        identities.greeting(other.address()),
                        machine.at(other.address()).greets());
    }

    @Override
    public Confirmations confirmations() {
        return confirmations;
    }

    @Override
    public void stands() {
        List<Membership> logged = logged();
        members.standsWith(logged.get(Math.min(1, logged.size() - 1)));
    }

    @Override
    public void counts(RaftMember voter, String instance) {
        Member listed = logged().get(0).member("n" + voter.id());
        if (listed != null && !listed.instance().isEmpty() && !listed.instance().equals(instance)) {
            throw new IllegalStateException(
                    "two instances vote as " + listed.id() + ": " + instance + " in place of " + listed.instance());
        }
    }

    @Override
    public void givesVote(Address voter) {
        if (logged().get(0).members().stream()
                .noneMatch(listed ->
                        Members.raft(listed).equals(voter) && !listed.instance().isEmpty() && !listed.observer())) {
            machine.fail("a member gets a vote after the entry that takes it away: " + voter);
        }
    }

    /** The lists of members in the log, from the last one back to that of the store. */
    private List<Membership> logged() {
        List<Membership> logged = new ArrayList<>(List.of(current()));
        for (RaftEntry entry : Objects.requireNonNull(member.files().entries())) {
            if (entry.index() > store.appliedIndex()
                    && entry.configuration() == null
                    && ProposalCodec.decode(ByteBuffer.wrap(entry.data()))
                                    .writes()
                                    .get(0)
                                    .command()
                            instanceof Command.ChangeMembers change
                    && change.membership().index() == logged.get(0).index()) {
                logged.add(
                        0,
                        new Membership(
                                entry.index(),
                                change.membership().members(),
                                change.membership().removed()));
            }
        }
        return logged;
    }
}
