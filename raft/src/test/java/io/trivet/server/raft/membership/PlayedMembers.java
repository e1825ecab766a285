package io.trivet.server.raft.membership;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The leader n1 with a real store. Each entry and each change of Raft's configuration is committed at once. Member nK has the instance iK. */
public final class PlayedMembers implements MemberSource, AutoCloseable {

    public final ManualScheduler clock = new ManualScheduler();
    public final Leadership leadership =
            new Leadership(clock, "n1", peer -> null, new LeaderConnection(clock), ignored -> {});
    public final Store store;
    public final Members members;
    public final ClusterLevel level;
    public final VoterReconciler voters;
    public final MemberChanges changes;

    /** The ids of the members that do not respond. */
    public final Set<String> down = new HashSet<>();

    /** Runs before the next entry is applied. */
    Runnable beforeEntry = () -> {};

    final PlayedNode node = new PlayedNode(Members.raft(member(1))) {
        @Override
        public CompletableFuture<Void> addVoter(Address member, int margin, long term) {
            voting = Stream.concat(voting.stream(), Stream.of(member)).toList();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> addObserver(Address member) {
            observing = Stream.concat(observing.stream(), Stream.of(member)).toList();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> removeObserver(Address member) {
            observing =
                    observing.stream().filter(other -> !other.equals(member)).toList();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> removeVoter(Address member) {
            voting = voting.stream().filter(other -> !other.equals(member)).toList();
            return CompletableFuture.completedFuture(null);
        }
    };

    public PlayedMembers(Path directory, int size, int clusterLevel) throws ConfigException {
        List<Member> founders =
                IntStream.rangeClosed(1, size).mapToObj(PlayedMembers::member).toList();
        store = Store.open(directory.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        members = new Members(store, new Incarnation("f", founders, null, 0), "i1", ConfigLoader.load(null, List.of()));
        Proposer proposer = (command, deadline) -> {
            Runnable before = beforeEntry;
            beforeEntry = () -> {};
            before.run();
            return CompletableFuture.completedFuture(apply(command));
        };
        level = new ClusterLevel(clock, store, leadership, this::ask, proposer);
        voters = new VoterReconciler(clock, node, this, leadership, new LeaderDrain(clock), proposer, Runnable::run);
        changes = new MemberChanges(members, level, voters, this::ask, Runnable::run);
        node.leads = true;
        node.voting = founders.stream().map(Members::raft).toList();
        leadership.started(1);
        if (clusterLevel > Level.OLDEST) {
            apply(new Command.RaiseLevel(clusterLevel));
            voters.run(); // writes the founders to the log
        }
    }

    public static Member member(int number) {
        return new Member("n" + number, "i" + number, "host" + number + ":1", "host" + number + ":2");
    }

    public static Newcomer newcomer(String id, String instance, int level, boolean rejoins) {
        return new Newcomer(
                new NodeIdentity(
                        id, "test", instance, NodeIdentity.EMPTY, NodeIdentity.State.NEW, null, Fence.NONE, null),
                level,
                rejoins);
    }

    /** {@code done}, or the code and the text of the refusal. */
    public static String outcome(CompletableFuture<Void> change) {
        assertTrue(change.isDone());
        return change.handle((done, failure) -> {
                    if (failure == null) {
                        return "done";
                    }
                    Failure why = ((FailureException) Threads.unwrap(failure)).failure();
                    return (why instanceof Failure.Conflict conflict
                                    ? conflict.code()
                                    : why.getClass().getSimpleName()) + ": " + why.detail();
                })
                .join();
    }

    public static void assertOutcome(String beginning, CompletableFuture<Void> change) {
        assertTrue(outcome(change).startsWith(beginning), outcome(change));
    }

    public Deadline deadline() {
        return Deadline.after(Duration.ofSeconds(4), clock);
    }

    public Outcome apply(Command command) {
        byte[] bytes = ProposalCodec.encode(new Proposal(0, List.of(new Write(command))), store.level());
        return store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(bytes))))
                .get(0)
                .get(0);
    }

    /** Replaces the members in the log, and leaves Raft's configuration as it is. */
    void list(List<Member> listed) {
        apply(new Command.ChangeMembers(
                new Membership(current().index(), listed, current().removed())));
    }

    @Override
    public Membership current() {
        return members.current();
    }

    @Override
    public MemberStatus statusOf(Member member) {
        return down.contains(member.id())
                ? MemberStatus.UNREACHABLE
                : Statuses.of(Role.FOLLOWER, 1, "n1", 1, 1, 0, "", Level.NEWEST, store.level(), "");
    }

    public CompletableFuture<ClusterStatus> ask() {
        List<ClusterStatus.MemberView> views = current().members().stream()
                .map(member ->
                        new ClusterStatus.MemberView(Members.addressed(member), member.observer(), statusOf(member), 0))
                .toList();
        return CompletableFuture.completedFuture(new ClusterStatus("n1", 1, 1, store.level(), views));
    }

    @Override
    public void close() {
        store.close();
    }
}
