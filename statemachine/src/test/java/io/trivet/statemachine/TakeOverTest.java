package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores that become those of a new cluster by an entry of their log. */
class TakeOverTest {
    private static final long BUMP = 300_000_000_000_000L;
    private static final List<Member> LEFT = List.of(new Member("n4", "id", "r:1", "h:2"));
    private static final Command TAKE_OVER = new Command.TakeOver(BUMP, new Membership(77, LEFT, List.of("lost")));

    @TempDir
    private Path folder;

    private Store open(String name) {
        return Store.open(folder.resolve(name), "test", Rows.SMALL);
    }

    private static Entry timed(long index, long clusterMillis, Write write) {
        byte[] data = ProposalCodec.encode(new Proposal(1_000, clusterMillis, List.of(write)), Level.LEASE_RENEWAL);
        return new Entry(index, 1, ByteBuffer.wrap(data));
    }

    @ParameterizedTest
    @ValueSource(ints = {Level.OLDEST, Level.TAKEOVER - 1})
    void when_itIsApplied_then_recordsStayAndThePastIsCompacted(int level) {
        try (Store store = open("store")) {
            store.apply(List.of(entry(1, put("k", "one")), entry(2, put("k", "two")), entry(3, put("gone", ""))));
            if (level > Level.OLDEST) {
                store.apply(List.of(entry(4, new Command.RaiseLevel(level))));
            }
            assertEquals(
                    List.of(new Outcome.MembersChanged(3 + BUMP, true), new Outcome.Written(4 + BUMP, false)),
                    TestLog.apply(store, List.of(entry(5, TAKE_OVER), entry(6, put("k", "three")))));
            assertEquals(Level.TAKEOVER, store.level());
            assertEquals(new Membership(5, LEFT, List.of("lost")), store.membership());
            assertEquals(3 + BUMP, store.revisionUpTo(5));
            for (long revision : List.of(1L, 3L, 4L, 2 + BUMP)) {
                assertEquals(new PastRead.Compacted(3 + BUMP), store.readAt(key("k"), revision));
            }
            assertEquals(2, modRevision(store.readAt(key("k"), 3 + BUMP)));
            assertEquals(
                    new ChangesResult.Compacted(3 + BUMP),
                    store.view(view -> view.changes(new ChangesRequest(4, 0, key -> true, 9, 1_000))));
            assertEquals(new AuditReport(4 + BUMP, 3 + BUMP, 2, 1, 1), store.view(StoreView::audit));
        }
    }

    private static long modRevision(PastRead read) {
        return Objects.requireNonNull(
                        assertInstanceOf(PastRead.At.class, read).read().record())
                .modRevision();
    }

    /** The first comes at level 1, and two follow each other. */
    @Test
    @Tag("gate")
    void when_entriesAreGroupedOtherwise_orTheStoreCrashes_then_digestsAreEqual() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : TestLog.of(5, 400).entries) {
            boolean takesOver = List.of(3, 200, 201, 350).contains(entries.size());
            entries.add(takesOver ? entry(entry.index(), TAKE_OVER) : entry);
        }
        try (Store whole = open("whole");
                Store single = open("single")) {
            whole.apply(entries);
            assertTrue(whole.compactedRevision() > 4 * BUMP);
            whole.view(StoreView::audit);
            for (int i = 0; i < entries.size(); i++) {
                single.apply(entries.subList(i, i + 1));
                if (i == 199 || i == 200) {
                    Rows.copyAsCrashed(folder.resolve("single"), folder.resolve("crashed" + i));
                }
            }
            assertArrayEquals(whole.view(StoreView::digest), single.view(StoreView::digest));
            for (String name : List.of("crashed199", "crashed200")) {
                try (Store crashed = open(name)) {
                    crashed.view(StoreView::audit);
                    long applied = crashed.appliedIndex();
                    crashed.apply(entries.stream()
                            .filter(entry -> entry.index() > applied)
                            .toList());
                    assertArrayEquals(whole.view(StoreView::digest), crashed.view(StoreView::digest), name);
                }
            }
        }
    }

    /** All entries have one term, so only the takeover can renew the lease. */
    @Test
    void when_itIsApplied_then_leasesAreRenewed_theirIdsSkip_andOutcomesAreKept() {
        Write grant = new Write(new Command.GrantLease(0, 10_000, "10s"));
        Write order = new Write(put("order", ""), null, new IdempotencyKey(key("17"), new byte[] {1}), null);
        try (Store store = open("store")) {
            List<Outcome> outcomes = TestLog.apply(
                    store,
                    List.of(
                            entry(1, new Command.RaiseLevel(Level.LEASE_RENEWAL)),
                            timed(2, 1_000, grant),
                            timed(3, 2_000, order),
                            entry(4, TAKE_OVER),
                            timed(5, 60_000, grant),
                            timed(6, 60_000, order)));
            long first = ((Outcome.Leased) outcomes.get(1)).lease();
            Lease lease = Objects.requireNonNull(store.view(view -> view.lease(first)));
            assertEquals(70_000, lease.expiry().deadline());
            assertEquals(first + (1 << 30) + 1, ((Outcome.Leased) outcomes.get(4)).lease());
            assertEquals(new Outcome.Replayed(2 + BUMP, outcomes.get(2)), outcomes.get(5));
        }
    }

    @Test
    void when_thePastIsReadMeanwhile_then_itIsRightOrCompacted() {
        AtomicBoolean ended = new AtomicBoolean();
        AtomicLong superseded = new AtomicLong(1);
        try (Store store = open("store")) {
            store.apply(List.of(entry(1, put("k", ""))));
            CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
                while (!ended.get()) {
                    long revision = superseded.get();
                    PastRead read = store.readAt(key("k"), revision);
                    if (!(read instanceof PastRead.Compacted)) {
                        assertEquals(revision, modRevision(read));
                    }
                }
            });
            try {
                for (long index = 2; index < 90; index += 3) {
                    store.apply(List.of(entry(index, put("k", "")), entry(index + 1, put("k", ""))));
                    superseded.set(store.revision() - 1);
                    store.apply(List.of(entry(index + 2, TAKE_OVER)));
                }
            } finally {
                ended.set(true);
            }
            reader.join();
        }
    }
}
