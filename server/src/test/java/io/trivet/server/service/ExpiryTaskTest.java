package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.accounts.WallDeadline;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.RecordedLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader has ended, and when it writes the time into the log. */
class ExpiryTaskTest {
    private static final long DAY = 86_400_000;

    @TempDir
    private Path folder;

    private Store store;
    private AppliedLog log;
    private ExpiryTask expiry;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store);
        log.now = 1_000;
        expiry = new ExpiryTask(SystemScheduler.INSTANCE, log, store, new Metrics());
    }

    @AfterEach
    void close() {
        expiry.close();
        store.close();
    }

    private void put(String key, long ttlMillis) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        log.apply(List.of(put(bytes, ttlMillis)));
    }

    private static Command put(byte[] key, long ttlMillis) {
        return new Command.Put(key, key, "", Condition.ALWAYS, new Lifetime.Ttl(ttlMillis));
    }

    private void expireAt(long millis) {
        log.now = millis;
        expiry.expire().join();
    }

    @Test
    void when_timeIsOver_then_theRecordIsDeleted() {
        put("a", 500);
        put("b", 700);
        expireAt(1_500);
        assertEquals(2, store.keys());
        expireAt(1_501);
        assertEquals(1, store.keys());
        log.leader = false;
        expireAt(2_000);
        assertEquals(1, store.keys(), "only a leader ends anything");
    }

    @Test
    void when_anOlderReleaseHasMadeAToken_then_itsWallDeadlineSurvivesOutagesAndTheUpgrade() {
        long created = 50 * DAY;
        apply(created, new Command.RaiseLevel(Level.WALL_DEADLINES - 1));
        apply(created, new Command.CreateToken("t", "", new byte[1], List.of(), 20_000, "20s"));
        apply(created, new Command.CreateToken("forever", "", new byte[1], List.of(), 0, ""));
        restart();
        apply(created + DAY, new Command.Expire(List.of(), List.of()));
        assertEquals(new WallDeadline(created + 20_000, false), token("t").wallDeadline());

        apply(created + DAY, new Command.RaiseLevel(Level.WALL_DEADLINES));
        expireAt(1_000);
        restart();
        assertEquals(new WallDeadline(created + 20_000, true), token("t").wallDeadline());
        assertEquals(2, token("t").version(), "its watches go on");
        assertNull(token("forever").wallDeadline());
    }

    private Token token(String id) {
        return Objects.requireNonNull(store.tokens().get(id));
    }

    private void apply(long wallMillis, Command command) {
        byte[] entry = ProposalCodec.encode(new Proposal(wallMillis, log.now, List.of(new Write(command))));
        store.apply(List.of(new Entry(store.appliedIndex() + 1, log.term, ByteBuffer.wrap(entry))));
    }

    private void restart() {
        close();
        open();
    }

    @Test
    void when_aWriteWasLostToAnotherLeader_then_theNextTermDoesNotWaitForIt() {
        put("a", 500);
        log.now = 1_501;
        log.losesWrites = true;
        expiry.expire();
        log.leader = false;
        expiry.expire();
        log.leader = true;
        log.losesWrites = false;

        expiry.expire().orTimeout(10, TimeUnit.SECONDS).join();
        assertEquals(0, store.keys());
    }

    @Test
    void when_idempotencyResultsAreADayOld_then_theyAreDeletedInSteps_withoutAKeyedWrite() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        List<IdempotencyKey> burst =
                IntStream.range(0, 3_000).mapToObj(this::keyedWrite).toList();
        log.now = DAY / 2;
        IdempotencyKey later = keyedWrite(-1);
        expireAt(DAY);
        assertEquals(List.of(), log.proposed, "results alone need no entry each second");

        expireAt(DAY + DAY / 4);

        assertTrue(burst.stream().noneMatch(store::mayHaveOutcome));
        assertTrue(store.mayHaveOutcome(later));
        assertEquals(2, log.proposed.size());
    }

    @Test
    void when_aMemberMayBeOlder_then_noExpiryDeletesIdempotencyResults() {
        log.apply(List.of(new Command.RaiseLevel(Level.OUTCOME_EXPIRY - 1)));
        IdempotencyKey key = keyedWrite(1);
        expireAt(2 * DAY);
        log.apply(List.of(new Command.Expire(List.of(), List.of())));
        assertEquals(List.of(), log.proposed);
        assertTrue(store.mayHaveOutcome(key));

        log.apply(List.of(new Command.RaiseLevel(Level.OUTCOME_EXPIRY)));
        expireAt(2 * DAY);
        assertFalse(store.mayHaveOutcome(key));
    }

    private IdempotencyKey keyedWrite(int number) {
        IdempotencyKey key = new IdempotencyKey(("key" + number).getBytes(StandardCharsets.UTF_8), new byte[1]);
        log.applyWrites(List.of(new Write(new Command.Delete(new byte[1], Condition.ALWAYS), null, key, null)));
        return key;
    }

    /** The node stops meanwhile, which is no error to log. */
    @Test
    void when_theStoreIsClosed_then_itIsPutOff() {
        put("a", 500);
        store.flush();
        store.close();
        try (RecordedLog logged = new RecordedLog(ExpiryTask.class)) {
            expireAt(1_501);
            assertEquals(List.of(), logged.warningsOfThisThread());
        }
        assertEquals(List.of(), log.proposed);

        expiry.close();
        open();
        expireAt(1_501);
        assertEquals(0, store.keys(), "the record expires after the restart");
        assertFalse(log.proposed.isEmpty());
    }

    /** So the next leader knows what time it is. */
    @Test
    void when_somethingCanEnd_then_theTimeIsWrittenEachSecond() {
        expireAt(9_000);
        assertTrue(log.proposed.isEmpty(), "nothing can end");
        put("a", 60_000);
        expireAt(9_999);
        assertTrue(log.proposed.isEmpty());
        expireAt(10_000);
        expireAt(10_200);
        assertEquals(1, log.proposed.size());
        assertEquals(10_000, store.time().millis());
        expireAt(11_000);
        assertEquals(2, log.proposed.size());
    }

    @Test
    @Tag("gate")
    void when_manyEndAtTheSameMoment_then_theyGoInSteps() {
        List<Command> puts = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            puts.add(put(ByteBuffer.allocate(4).putInt(i).array(), 100));
        }
        log.apply(puts);
        expireAt(1_101);
        assertEquals(0, store.keys());
        assertEquals(
                List.of(0, 2_000, 2_000, 1_000),
                log.proposed.stream()
                        .map(expire -> ((Command.Expire) expire).keys().size())
                        .toList());
    }

    @Test
    void when_itCameDueWithoutALeader_then_itStaysUntilItsOwnerCouldRenewIt() {
        put("a", 1_000);
        log.term = 2;
        expireAt(60_000);
        assertEquals(1, store.keys());
        expireAt(61_000);
        assertEquals(1, store.keys());
        expireAt(61_001);
        assertEquals(0, store.keys());
    }

    /** Their owners may have had no time to renew them. A record with a ttl of its own ends on time. */
    @Test
    void when_aLeaderBegins_then_leasesHaveTheirWholeTimeAgain() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        log.apply(List.of(new Command.GrantLease(7, 40_000, "40s")));
        put("a", 30_000);
        expireAt(29_000);
        log.leader = false;
        expireAt(29_200);
        log.leader = true;
        log.term = 2;
        expireAt(29_400);
        assertEquals(
                new ExpiryTime(40_000, 69_400),
                store.view(view -> view.lease(7)).expiry());
        expireAt(31_001);
        assertEquals(0, store.keys());
        expireAt(69_400);
        assertNotNull(store.view(view -> view.lease(7)));
        expireAt(69_401);
        assertNull(store.view(view -> view.lease(7)));
    }

    /** Otherwise the leader would go through all of them four times a second. */
    @Test
    @Tag("gate")
    void when_manyLeasesOutliveTheDeadlineThatIsStored_then_eachIsFoundOnce() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        log.apply(Collections.nCopies(5_000, new Command.GrantLease(10_000, "10s")));
        log.term = 2;
        expireAt(9_000);
        log.proposed.clear();
        for (long now = 11_001; now < 19_000; now += 1_000) {
            expireAt(now);
        }
        assertEquals(
                5_000,
                log.proposed.stream()
                        .mapToInt(expire -> ((Command.Expire) expire).leases().size())
                        .sum());
        assertEquals(5_000, store.view(view -> view.leases(0, 10_000)).size());
        expireAt(19_001);
        assertEquals(List.of(), store.view(view -> view.leases(0, 10_000)));
    }

    /** Nobody could renew what came due then. */
    @Test
    void when_theLeaderHadNoMajority_then_nothingIsOverByWhatItWroteMeanwhile() {
        put("a", 400);
        put("b", 60_000);
        log.now = 1_500;
        log.apply(List.of(put("c".getBytes(StandardCharsets.UTF_8), 60_000))); // waited for a majority
        log.term = 2;
        expireAt(20_000);
        assertEquals(3, store.keys());
        expireAt(20_401);
        assertEquals(2, store.keys());
    }
}
