package io.trivet.server.raft.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.InodeMonitor;
import io.trivet.server.raft.storage.LogDisk;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's look at one other member, over a real connection. JRaft and that member are played. */
class MemberMonitorTest {
    private static final Address SELF = new Address("127.0.0.1", 1);

    /** It is never applied, so the leader proposes it for each answer. */
    private static final Command RAISE = new Command.RaiseLevel(Level.NEWEST);

    private final ManualScheduler clock = new ManualScheduler();
    private final Leadership leadership =
            new Leadership(clock, "n1", peer -> null, new LeaderConnection(clock), ignored -> {});
    private final TestMembers network = new TestMembers();
    private final AtomicInteger questions = new AtomicInteger();
    private final BlockingQueue<Command> proposed = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> forLag = new LinkedBlockingQueue<>();
    private volatile String shortage = "";
    private final PlayedNode node = new PlayedNode(SELF);
    private final Metrics metrics = new Metrics();
    private Store store;
    private RaftContext context;
    private MemberMonitor monitor;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        byte[] raise = ProposalCodec.encode(new Proposal(1, new Command.RaiseLevel(2)));
        store.apply(List.of(new Entry(1, 1, ByteBuffer.wrap(raise))));
        Address other = TestMembers.freeAddress();
        network.serve(other, request -> {
            questions.incrementAndGet();
            MemberStatus status = Statuses.of(Role.FOLLOWER, 1, "n1", 1, 1, 0, "test", Level.NEWEST, 2, shortage);
            return CompletableFuture.completedFuture(PeerResponse.ok(PeerCodec.encode(status)));
        });
        NodeConfig config = ConfigLoader.load(null, List.of());
        Incarnation formation = new Incarnation(
                "f",
                List.of(
                        new Member(config.nodeId(), "one", SELF.toString(), "127.0.0.1:2"),
                        new Member("n2", "two", other.toString(), "127.0.0.1:3")),
                null,
                0);
        Members members = new Members(store, formation, "one", config);

        StorageSpace space = new StorageSpace(
                clock,
                config.limits(),
                store,
                folder,
                new LogDisk.OfDirectory(folder),
                new InodeMonitor(clock, new LogDisk.OfDirectory(folder)));
        RaftStorage storage = new RaftStorage(clock, space, folder, store, new DiskHealth(clock), metrics);
        RaftSnapshots snapshots = new RaftSnapshots(clock, storage, store, "test", metrics);
        node.leads = true;
        context = RaftContext.open(
                clock, config, node, network.transport, members, leadership, store, "test", storage, snapshots);
        Proposer proposer = (command, deadline) -> {
            proposed.add(command);
            return CompletableFuture.failedFuture(new IllegalStateException("it is not applied"));
        };
        monitor = new MemberMonitor(
                context,
                proposer,
                new ClusterLevel(clock, store, leadership, context::ask, proposer),
                new LagMonitor(1, network.transport),
                new SnapshotSchedule(
                        clock, done -> {}, store, snapshots.own(), storage, storage.space(), config.raft()),
                found -> {},
                new RaftMetrics(metrics),
                forLag::add);
    }

    @AfterEach
    void close() {
        network.close();
        store.close();
    }

    @Test
    void when_theLeaderLooks_then_oneAnswerServesAll_andEveryFourthTheLag() throws InterruptedException {
        leadership.started(1);
        for (int i = 0; i < 4; i++) {
            assertTrue(forLag.isEmpty());
            monitor.run();
            assertEquals(RAISE, next(proposed));
        }
        next(forLag).run();
        assertEquals(4, questions.get());
    }

    @Test
    void when_aMemberHasNoSpace_then_theLeaderAppendsEntriesThatChangeNothing() throws InterruptedException {
        leadership.started(1);
        shortage = "its disk is full";
        monitor.run();
        awaitProposal(RAISE);
        assertEquals(
                "n2 has no space for more data: its disk is full",
                context.space().shortage());
        monitor.run();
        awaitProposal(new Command.Compact(0));
    }

    @Test
    void when_theLeadershipIsLost_then_whatOthersSaidIsForgotten() throws InterruptedException {
        leadership.started(1);
        shortage = "its disk is full";
        monitor.run();
        awaitProposal(RAISE);

        node.leads = false;
        leadership.stopped(Leadership.End.LOSS, "another leads");
        monitor.run();
        leadership.started(2);
        assertEquals("", context.space().shortage());
        assertEquals(1, questions.get());
    }

    @Test
    void when_theLeaderHasAppliedNothingOfItsTerm_then_itLooksAtTheLagAlone() throws InterruptedException {
        shortage = "its disk is full";
        for (int i = 0; i < 4; i++) {
            monitor.run();
        }
        leadership.started(1);
        next(forLag).run();
        assertEquals("", context.space().shortage());
        assertEquals(List.of(), List.copyOf(proposed));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_aMemberIsRemoved_then_itsLagHasNoSeries(boolean stillLeads) throws InterruptedException {
        for (int i = 0; i < 4; i++) {
            monitor.run();
        }
        next(forLag).run();
        String series = "trivet_raft_lag{member=\"n2\"}";
        node.leads = stillLeads;
        monitor.run();
        assertTrue(metrics.scrape().contains(series));

        Membership alone =
                new Membership(0, context.members().current().members().subList(0, 1), List.of("two"));
        byte[] removal = ProposalCodec.encode(new Proposal(1, new Command.ChangeMembers(alone)));
        store.apply(List.of(new Entry(2, 1, ByteBuffer.wrap(removal))));
        monitor.run();

        assertFalse(metrics.scrape().contains(series));
    }

    private void awaitProposal(Command command) throws InterruptedException {
        Command found = next(proposed);
        assertEquals(command, found.equals(command) ? found : next(proposed));
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return queue.poll(30, TimeUnit.SECONDS);
    }
}
