package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.IteratorImpl;
import com.alipay.sofa.jraft.core.IteratorWrapper;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.snapshot.Snapshots;
import io.trivet.server.raft.storage.CommitIndexAdvancer;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.storage.JRaftLogStorage;
import io.trivet.server.raft.storage.Stopwatch;
import io.trivet.server.raft.storage.WriteMetrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does with entries that the others have committed before its own log has them. */
class LogApplierTest {
    @TempDir
    private Path folder;

    private final Leadership leadership = new Leadership(
            SystemScheduler.INSTANCE,
            "n1",
            peer -> "n1",
            new LeaderConnection(SystemScheduler.INSTANCE),
            ignored -> {});
    private final CompletableFuture<String> halted = new CompletableFuture<>();
    private Store store;
    private JRaftLogStorage log;
    private LogApplier applier;

    @BeforeEach
    void open() throws Exception {
        WriteMetrics metrics = new WriteMetrics(new Metrics());
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new JRaftLogStorage(
                SystemScheduler.INSTANCE,
                Files.createDirectory(folder.resolve("log")),
                metrics,
                new CommitIndexAdvancer(),
                new DiskHealth(SystemScheduler.INSTANCE));
        LogStorageOptions options = new LogStorageOptions();
        options.setConfigurationManager(new ConfigurationManager());
        assertTrue(log.init(options));
        applier = applier(log::awaitSynced, (message, cause) -> halted.complete(message));
    }

    private LogApplier applier(LogApplier.Synced synced, FatalErrorHandler fatal) {
        return new LogApplier(
                SystemScheduler.INSTANCE,
                synced,
                new Stopwatch(SystemScheduler.INSTANCE),
                store,
                new Snapshots(
                        SystemScheduler.INSTANCE,
                        store,
                        "test",
                        new DiskHealth(SystemScheduler.INSTANCE),
                        new Metrics()),
                leadership,
                index -> {},
                () -> {},
                fatal,
                new WriteMetrics(new Metrics()));
    }

    @AfterEach
    void close() {
        log.shutdown();
        store.close();
    }

    @Test
    void when_othersCommitAnEntry_then_itIsAppliedOnceThisLogHasIt() throws Exception {
        log.appendEntries(List.of(entry(1, 6))); // of a leader that nobody followed
        Thread apply = new Thread(() -> applier.onApply(new Committed(entry(1, 7))));
        apply.start();
        while (apply.getState() != Thread.State.TIMED_WAITING && apply.isAlive()) {
            Thread.onSpinWait();
        }
        assertEquals(0, store.appliedIndex());

        log.truncateSuffix(0);
        log.appendEntries(List.of(entry(1, 7), entry(2, 8)));
        apply.join();
        assertEquals(1, store.appliedIndex());
        assertEquals(7, store.appliedTerm());
    }

    /** After any error JRaft leaves the log alone, and would say so on the thread that applies. */
    @Test
    @Tag("gate")
    void when_thisLogTakesNoMore_then_theNodeEndsWithoutTheEntry() {
        applier.onApply(new Committed(entry(1, 7)));
        assertEquals(
                "the store cannot apply committed entries: this node's raft log does not take them", halted.getNow(""));
        assertEquals(0, store.appliedIndex());
    }

    /** JRaft does not complete the writes of an entry for which the state machine throws. */
    @Test
    void when_applyingThrowsAnError_then_theNodeEndsAndTheWriterLearnsThatTheOutcomeIsUnknown() {
        AssertionError error = new AssertionError("a row is not as it should be");
        CompletableFuture<Throwable> cause = new CompletableFuture<>();
        LogApplier failing = applier(
                (index, term) -> {
                    throw error;
                },
                (message, why) -> cause.complete(why));
        PendingProposal write = new PendingProposal(0);
        failing.onApply(new Committed(entry(1, 7), write));
        assertSame(error, cause.getNow(null));
        assertTrue(failing.isHalted());
        assertTrue(write.future().isDone());
        assertInstanceOf(
                Failure.Unknown.class,
                Failure.of(assertThrows(CompletionException.class, write.future()::join)
                        .getCause()));
    }

    /** JRaft only logs it, and goes on. */
    @Test
    void when_anotherCallbackThrows_then_theNodeEnds() {
        CompletableFuture<Throwable> cause = new CompletableFuture<>();
        LogApplier failing = applier(log::awaitSynced, (message, why) -> cause.complete(why));
        failing.onStartFollowing(null);
        assertInstanceOf(NullPointerException.class, cause.getNow(null));
        assertTrue(failing.isHalted());
    }

    /** There may be a million since the last snapshot. */
    @Test
    void when_theStoreHasMostEntries_then_onlyTheOthersAreRead() {
        applier = applier((index, term) -> {}, (message, cause) -> halted.complete(message));
        store.apply(List.of(new Entry(500, 1, entry(500, 1).getData())), place -> false);
        PeerId voter = PeerId.parsePeer("127.0.0.1:1");
        List<Object> read = new ArrayList<>();
        LogManager entries = (LogManager) Proxy.newProxyInstance(
                LogManager.class.getClassLoader(), new Class<?>[] {LogManager.class}, (log, method, arguments) -> {
                    if (method.getName().equals("getConfiguration")) {
                        return new ConfigurationEntry(
                                new LogId(2, 1), new Configuration(List.of(voter)), new Configuration());
                    }
                    assertEquals("getEntry", method.getName());
                    read.add(arguments[0]);
                    return entry((Long) arguments[0], 2);
                });
        applier.onApply(new IteratorWrapper(new IteratorImpl(null, entries, List.of(), 503, 0, 502, new AtomicLong())));
        assertEquals(List.of(1L, 501L, 502L), read);
        assertEquals(502, store.appliedIndex());
        assertTrue(leadership.hasVote(PeerIds.address(voter)));
        assertFalse(leadership.hasVote(Address.parse("127.0.0.1:2")));
        assertFalse(halted.isDone());
    }

    private static LogEntry entry(long index, long term) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        entry.setData(ByteBuffer.wrap(ProposalCodec.encode(new Proposal(0, new Command.Compact(0)))));
        return entry;
    }

    /** One entry, as JRaft gives it to a state machine. */
    private static final class Committed implements Iterator {
        private final LogEntry entry;
        private final Closure done;
        private boolean isTaken;

        Committed(LogEntry entry) {
            this(entry, null);
        }

        Committed(LogEntry entry, Closure done) {
            this.entry = entry;
            this.done = done;
        }

        @Override
        public boolean hasNext() {
            return !isTaken;
        }

        @Override
        public ByteBuffer next() {
            isTaken = true;
            return entry.getData();
        }

        @Override
        public ByteBuffer getData() {
            return entry.getData();
        }

        @Override
        public long getIndex() {
            return entry.getId().getIndex();
        }

        @Override
        public long getTerm() {
            return entry.getId().getTerm();
        }

        @Override
        public Closure done() {
            return done;
        }

        @Override
        public void setErrorAndRollback(long entries, Status why) {
            assertEquals(1, entries);
        }

        @Override
        public boolean commit() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void commitAndSnapshotSync(Closure done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void setAutoCommitPerLog(boolean status) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void when_jraftSaysWhyALeaderIsLost_then_theLogSaysItInOurWords() {
        assertEquals("it stops", reason(RaftError.ESHUTDOWN, "Raft node is going to quit."));
        assertEquals(
                "another member asks for an election",
                reason(RaftError.EHIGHERTERMRESPONSE, "Raft node receives higher term RequestVoteRequest."));
        assertEquals(
                "it hears nothing from it",
                reason(RaftError.ERAFTTIMEDOUT, "Lost connection from leader 127.0.0.1:7001."));
        assertEquals(
                "it was asked to take over",
                reason(
                        RaftError.ERAFTTIMEDOUT,
                        "A follower's leader_id is reset to NULL as it begins to request_vote."));
        assertEquals(
                "it does not reach a majority", reason(RaftError.ERAFTTIMEDOUT, "Majority of the group dies: 2/3"));
    }

    private static String reason(RaftError error, String message) {
        return LogApplier.reason(new Status(error, "%s", message));
    }
}
