package io.trivet.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.TokenService;
import io.trivet.server.service.WriteService;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.storage.StoreOptions;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenAccessTest {
    private final Queue<CompletableFuture<Void>> barriers = new ArrayDeque<>();

    @AutoClose
    private Store store;

    private AppliedLog log;
    private OpenAccess open;

    @BeforeEach
    void start(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store) {
            @Override
            public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                CompletableFuture<Void> barrier = new CompletableFuture<>();
                barriers.add(barrier);
                return barrier;
            }
        };
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        StoreAccess access = log.access(new ManualScheduler(), 10);
        open = new OpenAccess(
                new TokenService(
                        access, new WriteService(access, 1 << 20), store, Duration.ZERO, InstantSource.system()),
                false);
    }

    private Authorization stream() {
        return open.authorization(InetAddress.getLoopbackAddress()).lasting();
    }

    private void hearThatTokensAreOn() {
        log.apply(List.of(new Command.ChangeAccounts(1, new AccountChange.Enable(true))));
    }

    @Test
    void when_aNodeHearsLateThatTokensAreOn_then_theStreamsThatHaveBegunMeanwhileEnd() {
        Authorization early = stream();
        Authorization late = stream();
        barriers.remove().complete(null); // it began before the late stream, and says nothing about that
        assertTrue(late.isCurrent());
        assertNull(early.now().token(), "so replicas refuse a renewal if tokens are on, until this node knows it");

        hearThatTokensAreOn();
        barriers.remove().complete(null);
        assertTrue(early.now().isCurrent());
        assertEquals(TokenVersion.ROOT, early.now().token());
        assertFalse(early.now().usesAnyLease());
        assertTrue(late.hasLostAccess());
        assertNull(late.token());
    }

    @Test
    void when_aStreamBeginsDuringARead_then_theNextReadFollowsAtOnce() {
        stream();
        stream();
        barriers.remove().complete(null);

        assertEquals(1, barriers.size());
    }

    @Test
    void when_streamsBeginWithoutALeader_then_oneReadConfirmsThemAllLater() {
        List<Authorization> streams = List.of(stream(), stream(), stream());
        barriers.remove().completeExceptionally(FailureException.noLeader(""));
        assertTrue(streams.stream().allMatch(Authorization::isCurrent));
        barriers.remove().complete(null);
        assertEquals(0, barriers.size());

        hearThatTokensAreOn();
        assertTrue(streams.stream().noneMatch(Authorization::hasLostAccess));
    }
}
