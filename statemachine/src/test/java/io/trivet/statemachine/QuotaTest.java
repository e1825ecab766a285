package io.trivet.statemachine;

import static io.trivet.statemachine.ClockedStore.transaction;
import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.quota.Quotas;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link StoreModelTest} seldom or never does with quotas. */
class QuotaTest {
    private static final byte[] LOCK = key("q/l");
    private static final Command RELEASE = new Command.Delete(LOCK, Condition.ALWAYS);

    @TempDir
    private Path folder;

    @AutoClose
    private ClockedStore log;

    @BeforeEach
    void open() {
        log = new ClockedStore(folder.resolve("store"));
        log.apply(new Command.RaiseLevel(Level.QUOTAS - 1));
    }

    private void limit(long bytes, long keys) {
        log.apply(new Command.RaiseLevel(Level.QUOTAS));
        log.apply(new Command.SetQuota(key("q/"), bytes, keys));
    }

    @Test
    void when_aWaitersValueExceedsTheQuota_then_itIsRefused_andTheNextGetsTheLock() {
        limit(10, 9);
        lock(1, "");
        lock(2, "too long");
        lock(3, "fits");

        assertInstanceOf(Outcome.Deleted.class, log.apply(RELEASE));
        requireLock(2, "");
        Outcome.OverQuota refusal = assertInstanceOf(Outcome.OverQuota.class, lock(2, "too long"));

        assertEquals(
                List.of(log.store.revision(), 11L),
                List.of(refusal.revision(), refusal.quota().bytes()));
        requireLock(3, "fits");
        requireUsage(log.store, 7, 1);
    }

    @Test
    void when_thereIsRoomByTheTimeAWaiterAsks_then_itsLockHasItsValue() {
        limit(10, 9);
        lock(1, "");
        lock(2, "too long");
        log.apply(RELEASE);
        limit(11, 9);

        assertInstanceOf(Outcome.Locked.class, lock(2, "too long"));

        requireLock(2, "too long");
        requireUsage(log.store, 11, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {Level.QUOTAS - 1, Level.QUOTAS})
    void when_aPutShortensALockThatWasHandedOver_then_theWaiterTakesItAsItIs(int level) {
        log.apply(new Command.RaiseLevel(level));
        lock(1, "");
        lock(2, "value");
        long handover = log.apply(RELEASE).revision();
        log.apply(put("q/l", ""));

        assertEquals(new Outcome.Locked(handover + 1, handover, "9s"), lock(2, "value"));
    }

    @Test
    void when_aTransactionDeletesALock_then_thatMakesRoomUnlessAWaiterGetsIt() {
        limit(99, 1);
        lock(1, "");
        lock(2, "");
        Command swap = transaction(List.of(new Operation.Delete(LOCK), putOperation("q/a", 0)));

        assertInstanceOf(Outcome.OverQuota.class, log.apply(swap));
        for (int second = 0; second < 10; second++) { // the waiter is silent
            log.clusterMillis += 1_000;
            log.apply(put("other", ""));
        }
        assertInstanceOf(Outcome.Transacted.class, log.apply(swap));
    }

    @Test
    void when_aLargeDeletionMakesRoom_then_aPutOfTheSameTransactionFits() {
        limit(30, 9);
        log.apply(transaction(List.of(putOperation("q/a", 7), putOperation("q/b", 7), putOperation("q/c", 7))));
        Operation two = new Operation.DeleteRange(new KeyRange(key("q/a"), key("q/c")), 0);

        Outcome tooMuch = log.apply(
                transaction(List.of(two, two, putOperation("q/z", 18))).large(Long.MAX_VALUE));
        assertEquals(
                31, assertInstanceOf(Outcome.OverQuota.class, tooMuch).quota().bytes());
        log.apply(transaction(List.of(two, putOperation("q/z", 17))).large(Long.MAX_VALUE));

        requireUsage(log.store, 30, 2);
    }

    @Test
    void when_thereAreTooManyQuotas_then_onlyANewOneIsRefused() {
        limit(1, 1);
        long index = log.store.appliedIndex();
        log.store.apply(IntStream.range(1, Quotas.MAX_QUOTAS)
                .mapToObj(i -> TestLog.entry(index + i, new Command.SetQuota(key("p" + i), 1, 1)))
                .toList());

        assertEquals(
                new Outcome.NotPossible(1, Outcome.Reason.TOO_MANY_QUOTAS, 0),
                log.apply(new Command.SetQuota(key("new"), 1, 1)));
        assertInstanceOf(Outcome.QuotaWritten.class, log.apply(new Command.SetQuota(key("q/"), 2, 2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"checkpoint", "restore", "takeover"})
    void when_aStoreIsCopied_then_quotasHold_andTimesGoOn(String way) {
        limit(99, 1);
        log.wallMillis = 2_000;
        log.apply(put("q/a", "v"));
        if (way.equals("takeover")) {
            log.apply(new Command.TakeOver(100, Membership.NONE));
        }
        Path directory = folder.resolve("copy");
        log.store.checkpoint(directory);
        if (way.equals("restore")) {
            RestoredStore.rebase(directory, "test", 100, ClockedStore.OPTIONS);
        }
        boolean keepsHistory = way.equals("checkpoint");
        long revision = keepsHistory ? 2 : 102;

        try (ClockedStore copy = new ClockedStore(directory)) {
            copy.wallMillis = 3_000;
            assertInstanceOf(Outcome.OverQuota.class, copy.apply(put("q/b", "v")));
            copy.apply(put("q/a", "vv"));

            requireUsage(copy.store, 5, 1);
            assertEquals(
                    List.of(
                            keepsHistory ? OptionalLong.of(1) : OptionalLong.empty(),
                            OptionalLong.of(revision),
                            OptionalLong.of(revision + 1)),
                    copy.store.view(
                            view -> List.of(view.revisionAt(1_999), view.revisionAt(2_999), view.revisionAt(3_000))));
        }
    }

    private Outcome lock(int ticket, String value) {
        LockRequest request =
                new LockRequest(new byte[] {(byte) ticket}, key(value), "", new Lifetime.Ttl(9_000), "9s");
        return log.apply(new Command.Lock(LOCK, request, true));
    }

    private void requireLock(int ticket, String value) {
        KeyRecord record = log.store.read(LOCK).record();
        assertEquals(ticket, record.holder().ticket()[0]);
        assertArrayEquals(key(value), record.value());
    }

    private static void requireUsage(Store store, long bytes, long keys) {
        Quota quota = store.view(StoreView::quotas).getFirst();
        assertEquals(List.of(bytes, keys), List.of(quota.bytes(), quota.keys()));
        store.view(StoreView::audit);
    }

    private static Operation putOperation(String key, int valueBytes) {
        return new Operation.Put(key(key), new byte[valueBytes], "", Lifetime.FOREVER);
    }
}
