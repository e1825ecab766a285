package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.Task;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.folder.Formation;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.membership.ClusterLevel;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.server.raft.storage.WriteMetrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of commands that need a higher level than the cluster has, or space that a member has not. JRaft is played by a proxy that applies at once. */
class WritesTest {
    private static final byte[] KEY = {'k'};
    private static final Command OLD = new Command.Put(KEY, new byte[0], "", Condition.ALWAYS);
    private static final Command NEW = new Command.RaiseLevel(2);
    private static final int MAX_IN_FLIGHT = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    @TempDir
    private Path folder;

    private final TestMembers network = new TestMembers();
    private final Address self = TestMembers.freeAddress();
    private final Address other = TestMembers.freeAddress();
    private final Leadership leadership = new Leadership(SystemScheduler.INSTANCE, "n1", peer -> null);
    private final List<Command> appended = new ArrayList<>();
    private volatile long nanos;

    /** How much longer the log has been writing each time that it is asked. */
    private long writing;

    private long writingNanos;
    private volatile long toldMillis;
    private final List<PeerRequest> forwarded = new CopyOnWriteArrayList<>();
    private MemberStatus otherStatus = status(2, 1);
    private volatile boolean leads = true;
    private volatile boolean knowsLeader = true;
    private volatile boolean answersAreLost;
    private final Deque<PeerResponse> refusals = new ConcurrentLinkedDeque<>();
    private final TimerThread timer = SystemScheduler.INSTANCE.timer("test-writes");
    private String shortage = "";
    private boolean compactionFreesSpace = true;

    /** The entries that are not applied yet; null while each is applied at once. */
    private List<Task> held;

    private CachedRaftState raftState;
    private Store store;
    private Writes writes;

    private final Node jraft = (Node) Proxy.newProxyInstance(
            Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> {
                switch (method.getName()) {
                    case "getNodeId":
                        return new NodeId("test", PeerIds.of(self));
                    case "isLeader":
                        return leads;
                    case "getLeaderId":
                        return leads ? PeerIds.of(self) : knowsLeader ? PeerIds.of(other) : null;
                    case "apply":
                        if (held == null) {
                            apply((Task) arguments[0]);
                        } else {
                            held.add((Task) arguments[0]);
                        }
                        return null;
                    default:
                        return 0L;
                }
            });

    @BeforeEach
    void start() throws Exception {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        Member one = new Member("n1", "one", self.toString(), "127.0.0.1:1");
        Member two = new Member("n2", "two", other.toString(), "127.0.0.1:2");
        Members members = new Members(store, new Formation("f", List.of(one, two)), "one", config());
        network.serve(other, request -> {
            forwarded.add(request);
            if (answersAreLost) {
                return new CompletableFuture<>();
            }
            PeerResponse refusal = refusals.poll();
            byte[] outcome = OutcomeCodec.encode(List.of(new Outcome.Written(1, true)));
            return CompletableFuture.completedFuture(refusal == null ? PeerResponse.ok(outcome) : refusal);
        });
        raftState = new CachedRaftState(SystemScheduler.INSTANCE, jraft, new ReentrantLock(), Duration.ZERO);
        LocalProposer proposer = new LocalProposer(
                SystemScheduler.INSTANCE,
                jraft,
                Clock.systemUTC(),
                new ClusterClock(store::time, leadership, () -> nanos),
                store::level,
                WriteBatcher.Timer.NO_LINGER,
                new SpaceGate(() -> shortage, () -> compactionFreesSpace, store),
                new WriteMetrics(new Metrics()));
        ClusterLevel level = new ClusterLevel(
                SystemScheduler.INSTANCE,
                store,
                leadership,
                () -> CompletableFuture.completedFuture(found()),
                (raise, deadline) -> proposer.propose(List.of(new Write(raise)), deadline, Runnable::run)
                        .thenApply(outcomes -> outcomes.get(0)));
        ForwardMetrics metrics = new ForwardMetrics(new Metrics());
        WriteForwarder forwarder = new WriteForwarder(SystemScheduler.INSTANCE, network.transport, metrics);
        leadership.onSuccession(forwarder::leaderReplaced);
        writes = new Writes(
                SystemScheduler.INSTANCE,
                jraft,
                raftState,
                members,
                level,
                proposer,
                forwarder,
                metrics,
                MAX_IN_FLIGHT,
                timer::soon,
                PATIENCE,
                () -> writingNanos += writing);
        leadership.started(1);
    }

    private NodeConfig config() throws Exception {
        String members = "members: [{id: n1, raft: \"%s\", http: \"127.0.0.1:1\"}]".formatted(self);
        Path file = folder.resolve("node.yaml");
        return ConfigLoader.load(
                Files.writeString(file, "node_id: n1\ndata_dir: " + folder + "\n" + members + "\n"), List.of());
    }

    @AfterEach
    void stop() {
        writes.stop();
        timer.close();
        network.close();
        store.close();
    }

    /** So a new cluster can do everything from its first write on. */
    @Test
    void when_allMembersKnowTheLevel_then_theLeaderRaisesItFirst() {
        assertEquals(new Outcome.LevelRaised(0, 2), propose(NEW).join());
        assertEquals(List.of(new Command.RaiseLevel(2), NEW), appended);
        propose(NEW).join();
        assertEquals(3, appended.size(), "the level is there");
    }

    /** So it has the same revision however soon it comes. */
    @Test
    void when_aClusterIsNew_then_itsFirstWriteWaitsForTheLevel() {
        propose(OLD).join();
        propose(OLD).join();
        assertEquals(3, appended.size());
        assertEquals(new Command.RaiseLevel(2), appended.get(0));
    }

    @Test
    void when_aMemberIsTooOld_then_itIsNamedAndNothingIsAppended() {
        otherStatus = status(1, 1);
        assertEquals(
                "UPGRADE_ALL_MEMBERS: this needs a newer version of Trivet on every member: upgrade n2", refusal());
        assertEquals(List.of(), appended);
        propose(OLD).join();
        assertEquals(1, appended.size());
    }

    @Test
    void when_aMemberDoesNotAnswer_then_nothingIsAppended() {
        otherStatus = MemberStatus.UNREACHABLE;
        assertEquals(
                "MEMBER_UNREACHABLE: this begins to work once every member has told its version, and there is no answer"
                        + " from n2",
                refusal());
        assertEquals(List.of(), appended);
    }

    /** The store of a node that was just elected may not be as far as that the level was raised. */
    @Test
    void when_aLeaderIsNotEstablished_then_itAppendsNothing() {
        leadership.stopped(Status.OK());
        assertEquals("NO_LEADER: this node does not lead yet", refusal());
        assertEquals(List.of(), appended);
    }

    /** It could not read the request. */
    @Test
    void when_theLeaderIsTooOld_then_aFollowerDoesNotAskIt() {
        follow();
        otherStatus = status(1, 1);
        assertEquals(
                "UPGRADE_ALL_MEMBERS: this needs a newer version of Trivet on every member: upgrade n2", refusal());
        assertEquals(List.of(), forwarded);
        otherStatus = status(2, 1);
        propose(NEW).join();
        assertEquals(1, forwarded.size());
    }

    /** After a crash a store may begin before the entry that raised the level. */
    @Test
    void when_aFollowerIsBehind_then_anyMemberCanTellItTheLevel() {
        follow();
        otherStatus = status(2, 2);
        propose(NEW).join();
        assertEquals(1, forwarded.size());
    }

    @Test
    void when_thereIsNoLeader_then_aWriteWaitsForTheNext() {
        knowsLeader = false;
        follow();
        CompletableFuture<Outcome> waiting = writes.propose(new Write(OLD), in20Seconds(), Runnable::run);
        assertFalse(waiting.isDone());
        knowsLeader = true;
        assertEquals(new Outcome.Written(1, true), waiting.join());
        assertEquals(1, forwarded.size());
    }

    @Test
    void when_aWriteIsDone_then_itsCallerKnowsWhatItHasWaitedFor() {
        propose(OLD).join(); // raises the level
        assertEquals(Set.of(Wait.MAJORITY), waits());
        writing = Duration.ofDays(1).toNanos();
        assertEquals(Set.of(Wait.DISK), waits());
        follow();
        assertEquals(Set.of(Wait.LEADER), waits());
        knowsLeader = false;
        CompletableFuture<Outcome> waiting = propose(OLD);
        assertEquals(Set.of(Wait.LEADER), waits(() -> knowsLeader = true));
        waiting.join();
    }

    private Set<Wait> waits() {
        return waits(() -> {});
    }

    private Set<Wait> waits(Runnable meanwhile) {
        TimedRequest thread = new TimedRequest(SystemScheduler.INSTANCE, Runnable::run, 0);
        CompletableFuture<Outcome> written = writes.propose(new Write(OLD), in20Seconds(), thread);
        meanwhile.run();
        written.join();
        Map<Wait, Long> waits = thread.waits();
        waits.values().removeIf(time -> time == 0);
        return waits.keySet();
    }

    /** So many messages are sent that the next write has to wait for an answer. */
    @Test
    void when_aLeaderHangsAndIsReplaced_then_whatWasNotSentGoesToTheNext() {
        answersAreLost = true;
        follow();
        List<CompletableFuture<Outcome>> sent = Stream.generate(() -> propose(new Write(OLD)))
                .limit(WriteForwarder.MAX_IN_FLIGHT)
                .toList();
        CompletableFuture<Outcome> waiting = propose(new Write(OLD));
        leads = true;
        leadership.started(2);
        assertInstanceOf(Outcome.Written.class, waiting.join());
        assertEquals(
                List.of(false, false, false),
                sent.stream().map(CompletableFuture::isDone).toList());
    }

    /** As one does that hands over the leadership, or is stopping. */
    @Test
    void when_theOldLeaderRefuses_then_aWriteIsSentAgain() {
        follow();
        for (Cause reason : List.of(Cause.NO_LEADER, Cause.STOPPING, Cause.STARTING)) {
            refusals.add(PeerResponse.failed(FailureException.unavailable(reason, "not now")));
            forwarded.clear();
            assertEquals(new Outcome.Written(1, true), propose(OLD).join());
            assertEquals(2, forwarded.size());
        }
    }

    @Test
    void when_aWriteMayHaveBeenApplied_then_itIsNotSentAgain() {
        follow();
        refusals.add(PeerResponse.failed(FailureException.unknown("the leader stepped down")));
        CompletionException failure =
                assertThrows(CompletionException.class, () -> propose(OLD).join());
        assertInstanceOf(Failure.Unknown.class, Failure.of(failure.getCause()));
        assertEquals(1, forwarded.size());
    }

    @Test
    void when_noLeaderIsElected_then_aWriteIsRefusedAfterAWhileOrAtItsDeadline() {
        knowsLeader = false;
        follow();
        assertEquals("NO_LEADER: the cluster has no leader now", refusal());
        long begun = System.nanoTime();
        CompletionException late = assertThrows(
                CompletionException.class,
                () -> writes.propose(
                                new Write(OLD),
                                Deadline.after(Duration.ofMillis(20), SystemScheduler.INSTANCE),
                                Runnable::run)
                        .join());
        assertInstanceOf(Failure.Unavailable.class, Failure.of(late.getCause()));
        assertTrue(System.nanoTime() - begun >= Duration.ofMillis(20).toNanos());
        assertEquals(List.of(), forwarded);
    }

    @Test
    void when_theNodeStops_then_aWriteWaitsNoLonger() {
        knowsLeader = false;
        follow();
        CompletableFuture<Outcome> waiting = writes.propose(new Write(OLD), in20Seconds(), Runnable::run);
        writes.stop();
        CompletionException failure = assertThrows(CompletionException.class, waiting::join);
        assertInstanceOf(Failure.Unavailable.class, Failure.of(failure.getCause()));
    }

    @Test
    void when_thereIsNoSpace_then_onlyWhatAddsDataIsRefused() {
        propose(NEW).join();
        Write known = once("known");
        Outcome before = propose(known).join();
        int entries = appended.size();
        shortage = "full";
        Outcome refusal = new Outcome.OutOfSpace(1, "full");
        assertEquals(refusal, propose(OLD).join());
        assertEquals(refusal, propose(once("new")).join());
        assertEquals(
                refusal,
                propose(transaction(new Operation.Delete(KEY), new Operation.Add(KEY, 1)))
                        .join());
        assertEquals(entries, appended.size());

        Command delete = new Command.Delete(KEY, Condition.ALWAYS);
        assertEquals(
                List.of(new Outcome.Replayed(1, before), refusal, new Outcome.Deleted(2, true)),
                writes.proposeForwarded(List.of(known, new Write(OLD), new Write(delete)), in20Seconds())
                        .join());
        assertEquals(2, store.compactedRevision(), "what was deleted is forgotten at once");
        assertInstanceOf(
                Outcome.Transacted.class,
                propose(transaction(new Operation.Delete(KEY))).join());
        assertInstanceOf(
                Outcome.Compacted.class, propose(new Command.Compact(1)).join());

        shortage = "";
        assertInstanceOf(Outcome.Written.class, propose(OLD).join());
    }

    /** The follower's limit may be higher than the leader's. */
    @Test
    void when_aForwardedBatchIsAboveTheLimit_then_itIsTakenWhileNothingElseIsInFlight() {
        propose(OLD).join(); // raises the level
        List<Write> batch = Collections.nCopies(MAX_IN_FLIGHT + 1, new Write(OLD));
        held = new ArrayList<>();
        CompletableFuture<List<Outcome>> taken = writes.proposeForwarded(batch, in20Seconds());
        assertEquals(1, held.size(), taken::toString);
        assertTrue(refusal().startsWith("OVERLOADED"));
        apply(held.remove(0));
        assertEquals(batch.size(), taken.join().size());

        propose(OLD);
        assertTrue(writes.proposeForwarded(batch, in20Seconds()).isCompletedExceptionally());
    }

    /** By which it is known for a day, whatever the leader's wall clock says. */
    @Test
    void when_aWriteHasAnIdempotencyKey_then_itsEntryHasTheClustersTime() {
        writes.proposeHere(new Command.RaiseLevel(Level.THIRD_RELEASE), in20Seconds())
                .join();
        nanos = Duration.ofSeconds(7).toNanos();
        propose(once("key")).join();
        assertEquals(7_000, toldMillis);
        propose(OLD).join();
        assertEquals(0, toldMillis);
        leadership.stopped(Status.OK());
        propose(once("key")).join();
        assertEquals(0, toldMillis, "it does not know the time yet");
    }

    /** Who watches can go on from it. */
    @Test
    void when_thereIsNoSpace_then_aShortPastIsKept() {
        propose(OLD).join();
        shortage = "full";
        compactionFreesSpace = false;
        assertEquals(
                new Outcome.Deleted(2, true),
                propose(new Command.Delete(KEY, Condition.ALWAYS)).join());
        assertEquals(0, store.compactedRevision());
    }

    private static Write once(String key) {
        return new Write(OLD, null, new IdempotencyKey(key.getBytes(StandardCharsets.UTF_8), new byte[] {1}), null);
    }

    private static Command transaction(Operation... then) {
        return new Command.Transaction(List.of(), List.of(then), List.of());
    }

    private void follow() {
        leads = false;
    }

    private String refusal() {
        CompletionException failure =
                assertThrows(CompletionException.class, () -> propose(NEW).join());
        return Failure.causeOf(failure) + ": " + failure.getCause().getMessage();
    }

    private CompletableFuture<Outcome> propose(Command command) {
        return propose(new Write(command));
    }

    private CompletableFuture<Outcome> propose(Write write) {
        return writes.propose(write, in20Seconds(), Runnable::run);
    }

    private static Deadline in20Seconds() {
        return Deadline.after(Duration.ofSeconds(20), SystemScheduler.INSTANCE);
    }

    private void apply(Task task) {
        Proposal proposal = ProposalCodec.decode(task.getData());
        proposal.writes().forEach(write -> appended.add(write.command()));
        toldMillis = proposal.timeMillis();
        Entry entry = new Entry(store.appliedIndex() + 1, 1, task.getData());
        ((PendingProposal) task.getDone()).applied(store.apply(List.of(entry)).get(0));
    }

    private ClusterStatus found() {
        NodeConfig.Member one = new NodeConfig.Member("n1", self, self);
        NodeConfig.Member two = new NodeConfig.Member("n2", other, other);
        int level = Math.max(store.level(), otherStatus.clusterLevel());
        return new ClusterStatus(
                "n1",
                1,
                0,
                level,
                List.of(new MemberView(one, false, status(2, 1), 0), new MemberView(two, false, otherStatus, 0)));
    }

    private static MemberStatus status(int level, int clusterLevel) {
        return new MemberStatus(Role.FOLLOWER, 1, "n1", 1, 1, 0, "test", level, clusterLevel, "");
    }
}
