package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader cannot commit, while a neighbour's renewals still get into its log. */
class StallGraceTest {
    private static final long OWN = 1;
    private static final Command NEIGHBOUR = new Command.RenewLease(2);
    private static final Command EXPIRE = new Command.Expire(List.of(), List.of(OWN));

    private final Deque<Proposal> inFlight = new ArrayDeque<>();
    private long nanos;

    @AutoClose
    private Store store;

    private ClusterClock clock;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        clock = new ClusterClock(
                store::time,
                new Leadership(
                        SystemScheduler.INSTANCE,
                        "n1",
                        peer -> null,
                        new LeaderConnection(SystemScheduler.INSTANCE),
                        ignored -> {}),
                () -> nanos);
        commit(new Command.RaiseLevel(Level.NEWEST));
        pass(60_000);
        commit(new Command.GrantLease(2, 600_000, "600s"));
    }

    private void grant(long ttlMillis) {
        commit(new Command.GrantLease(OWN, ttlMillis, ttlMillis + "ms"));
    }

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void append(Command command) {
        inFlight.add(clock.stamp(List.of(new Write(command)), 0));
    }

    private void applyNext() {
        ByteBuffer data = ByteBuffer.wrap(ProposalCodec.encode(inFlight.remove(), store.level()));
        store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, data)));
        clock.entriesApplied();
    }

    private void commit(Command command) {
        append(command);
        while (!inFlight.isEmpty()) {
            applyNext();
        }
    }

    private void stall(long millis, long period) {
        for (long passed = 0; passed < millis; passed += period) {
            append(NEIGHBOUR);
            pass(Math.min(period, millis - passed));
        }
        while (!inFlight.isEmpty()) {
            applyNext();
        }
    }

    /** Tries to expire the lease every 100 ms, and returns when that has worked. */
    private long millisUntilExpiry() {
        for (long passed = 0; passed < 60_000; passed += 100) {
            commit(EXPIRE);
            if (!isAlive()) {
                return passed;
            }
            pass(100);
        }
        throw new AssertionError("the lease does not expire");
    }

    private boolean isAlive() {
        return store.view(view -> view.lease(OWN) != null);
    }

    @ParameterizedTest
    @CsvSource({"10500, 1000, 6000, 5100", "10500, 2400, 10400, 5100", "2600, 2000, 2000, 2100", "30000, 50, 500, 600"})
    void when_aLeaseComesDueInAStall_then_itHasItsWholeGrace(long stall, long period, long ttl, long grace) {
        grant(ttl);
        stall(stall, period);
        assertEquals(grace, millisUntilExpiry());
    }

    @Test
    void when_entriesAreAppliedInTime_then_thereIsNoGrace() {
        grant(2_000);
        stall(2_500, 500);
        assertEquals(0, millisUntilExpiry());
    }

    @Test
    void when_anEntryThatReportsTheStallIsLost_then_theNextOneReportsIt() {
        grant(2_000);
        stall(2_600, 2_000);
        append(NEIGHBOUR);
        inFlight.clear();
        assertEquals(2_100, millisUntilExpiry());
    }

    @Test
    void when_everyEntryIsSlow_then_leasesStillExpire() {
        grant(10_000);
        for (int second = 0; second < 30; second++) {
            append(EXPIRE);
            if (inFlight.size() > 3) {
                applyNext();
            }
            assertTrue(second > 15 || isAlive(), "it has expired after " + second + " s");
            pass(1_000);
        }
        assertFalse(isAlive());
        assertTrue(store.time().leaderless().size() < 10);
    }
}
