package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Room;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.server.raft.status.ClusterSpace;
import io.trivet.server.raft.status.OwnCondition;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpaceGateTest implements OwnCondition {
    private static final byte[] KEY = {'k'};
    private static final int LARGE = 1 << 20;
    private static final Command PUT = new Command.Put(KEY, new byte[0], "", Condition.ALWAYS);
    private static final Command DELETE = new Command.Delete(KEY, Condition.ALWAYS);

    @AutoClose
    private TestQueue node;

    private ClusterSpace space;
    private SpaceGate gate;
    private String shortage = "";
    private boolean compactionFreesSpace = true;
    private long clusterMillis = 1_000;
    private long loggedBytes;

    @BeforeEach
    void open(@TempDir Path folder) {
        node = new TestQueue(folder);
        node.elect(TestQueue.SELF);
        space = new ClusterSpace("n1", this, node.leadership);
        gate = new SpaceGate(space, node.store);
        report(new Room(LARGE, LARGE, Room.ALL_HISTORY));
    }

    @Override
    public String shortage() {
        return shortage;
    }

    @Override
    public long freeBytes() {
        return 0;
    }

    @Override
    public boolean compactionFreesSpace() {
        return compactionFreesSpace;
    }

    private void report(Room room) {
        Address address = TestQueue.OTHER;
        MemberView view = new MemberView(new Member("n2", address, address), false, Statuses.withRoom("", room), 0);
        space.update(new ClusterStatus("n1", 1, 0, 2, List.of(view)));
    }

    @Test
    void when_aMemberHasNoRoom_then_largeWritesWaitBeforeSmallOnes() {
        Write large = TestQueue.put(1, LARGE);
        report(new Room(-1, 1_000, 0));
        append(new Command.RaiseLevel(Level.ROOM));
        List<Write> mixed = List.of(large, new Write(PUT), large, new Write(DELETE));
        assertEquals(List.of(true, false, true, false), haveToWait(mixed));
        report(new Room(-1, -1, 0));
        assertEquals(List.of(true, true, true, false), haveToWait(mixed));
        report(new Room(1, 1_000, 0));
        assertEquals(List.of(false, false, true, false), haveToWait(mixed));
        report(new Room(1, 1_000, 0));
        assertTrue(SpaceGate.hasToWait(append(large)), "the report may be older than the last write");
    }

    private List<Boolean> haveToWait(List<Write> writes) {
        return append(writes).stream().map(SpaceGate::hasToWait).toList();
    }

    @Test
    void when_theShortageIsNotForLackOfBytes_then_theHistoryStays() {
        append(PUT);
        report(new Room(LARGE, LARGE, 0));
        shortage = "no inodes";
        assertEquals(new Outcome.Deleted(2, true), append(DELETE));
        assertEquals(0, node.store.compactedRevision());
    }

    @Test
    void when_thereIsNoSpace_then_onlyWhatAddsDataIsRefused() {
        append(new Command.RaiseLevel(Level.EXPIRY));
        Write known = once("known");
        Outcome before = append(List.of(known)).get(0);
        long entries = node.store.appliedIndex();
        shortage = "full";

        Outcome refusal = new Outcome.OutOfSpace(1, "n1 has no space for more data: full");
        assertEquals(refusal, append(PUT));
        assertEquals(List.of(refusal), append(List.of(once("new"))));
        assertEquals(
                refusal, append(transaction(new Operation.Delete(KEY), new Operation.Add(KEY, 1, Lifetime.FOREVER))));
        assertEquals(entries, node.store.appliedIndex());

        assertEquals(
                List.of(new Outcome.Replayed(1, before), refusal, new Outcome.Deleted(2, true)),
                append(List.of(known, new Write(PUT), new Write(DELETE))));
        assertEquals(2, node.store.compactedRevision(), "what was deleted is forgotten at once");
        assertInstanceOf(Outcome.Transacted.class, append(transaction(new Operation.Delete(KEY))));
        assertInstanceOf(Outcome.Compacted.class, append(new Command.Compact(1)));

        shortage = "";
        assertInstanceOf(Outcome.Written.class, append(PUT));
    }

    @Test
    void when_authenticationIsOn_then_deletionsAreStillCompacted() {
        append(new Command.RaiseLevel(Level.NEWEST));
        append(PUT);
        append(new Command.ChangeAccounts(node.store.accounts().revision(), new AccountChange.Enable(true)));
        shortage = "full";
        append(List.of(new Write(DELETE, TokenVersion.ROOT, null, null)));
        assertEquals(3, node.store.compactedRevision());
    }

    /** A watch can go on from it. */
    @Test
    void when_thereIsNoSpace_then_aShortPastIsKept() {
        append(PUT);
        shortage = "full";
        compactionFreesSpace = false;
        assertEquals(new Outcome.Deleted(2, true), append(DELETE));
        assertEquals(0, node.store.compactedRevision());
    }

    /** The queue would send the deletion again if it were told of the refusal. */
    @Test
    void when_theCompactionAfterAnEntryIsRefused_then_theEntryHasItsOutcomes() {
        append(PUT);
        shortage = "full";
        CompletableFuture<List<Outcome>> outcomes = gate.append(
                List.of(new Write(DELETE)),
                writes -> writes.get(0).command() instanceof Command.Compact
                        ? CompletableFuture.failedFuture(FailureException.noLeader("the leader is changing"))
                        : CompletableFuture.completedFuture(node.apply(writes)));
        assertEquals(List.of(new Outcome.Deleted(2, true)), outcomes.join());
    }

    @Test
    void when_thereIsNoSpace_then_onlySmallLocksAreGranted() {
        runShort();
        assertInstanceOf(Outcome.Locked.class, append(lock("a", "1", ShortageAllowance.SMALL_BYTES - 1, false)));
        assertRefused("1024 bytes", append(lock("b", "2", ShortageAllowance.SMALL_BYTES, false)));
        assertRefused("1024 bytes", append(lock("a", "3", ShortageAllowance.SMALL_BYTES, true)));
        assertRefused("1024 bytes", append(lock("c".repeat(ShortageAllowance.SMALL_BYTES + 1), "4", 0, false)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_locksOrWaitersUseUpTheAllowance_then_onlyAReleaseOrSpaceMakesRoom(boolean waits) {
        runShort();
        append(lock("a", "0", 0, false));
        append(IntStream.range(1, ShortageAllowance.MAX_LOCKS)
                .mapToObj(i -> new Write(lock(waits ? "a" : "k" + i, "" + i, 0, waits)))
                .toList());
        assertRefused("allowance", append(lock("b", "x", 0, false)));
        assertRefused("allowance", append(lock("a", "x", 0, true)));

        append(new Command.Delete(bytes("a"), Condition.ALWAYS));
        if (waits) {
            assertInstanceOf(Outcome.Locked.class, append(lock("a", "1", 0, true)), "the first waiter confirms");
        }
        assertInstanceOf(Outcome.Locked.class, append(lock("b", "x", 0, false)));
        assertRefused("allowance", append(lock("c", "y", 0, false)));

        shortage = "";
        append(PUT);
        shortage = "full";
        assertInstanceOf(Outcome.Locked.class, append(lock("c", "y", 0, false)));
    }

    @Test
    void when_aLargeLockHasWaitedSinceBeforeTheShortage_then_itIsGrantedAndRenewed() {
        append(new Command.RaiseLevel(Level.NEWEST));
        append(lock("k", "first", 0, false));
        Write large = keyed("large", lock("k", "second", LARGE, true));
        assertInstanceOf(Outcome.LockQueued.class, append(large));
        shortage = "full";
        append(DELETE);
        Outcome.Locked locked = assertInstanceOf(Outcome.Locked.class, append(large));

        loggedBytes = 0;
        assertEquals(
                locked, assertInstanceOf(Outcome.Replayed.class, append(large)).before());
        assertEquals(locked, append(new Command.RenewLock(KEY, locked.fencingToken(), 0, "")));
        assertTrue(loggedBytes < ShortageAllowance.SMALL_BYTES, "neither repeats the value");
    }

    @Test
    void when_aLargePutIsRetried_then_itsValueStaysOutOfTheLog() {
        append(new Command.RaiseLevel(Level.NEWEST));
        Write put = keyed("once", new Command.Put(KEY, new byte[LARGE], "", Condition.ALWAYS));
        Outcome written = append(put);
        shortage = "full";
        loggedBytes = 0;
        assertEquals(
                written, assertInstanceOf(Outcome.Replayed.class, append(put)).before());
        assertTrue(loggedBytes < ShortageAllowance.SMALL_BYTES);

        clusterMillis += Duration.ofHours(25).toMillis();
        assertRefused("full", append(put));
        assertEquals(written.revision(), node.store.revision(), "a key that is too old lets no data in");
    }

    @Test
    void when_aResponseWithRecordsWouldBeKept_then_theWriteIsRefused() {
        runShort();
        Command pop = transaction(new Operation.Get(bytes("other")), new Operation.Delete(KEY));
        assertRefused("Idempotency-Key", append(keyed("pop", pop)));
        assertInstanceOf(Outcome.Transacted.class, append(pop));
    }

    @Test
    void when_keptOutcomesUseUpTheAllowance_then_deletionsAndRenewalsGoOn() {
        append(new Command.RaiseLevel(Level.NEWEST));
        long lease = assertInstanceOf(Outcome.Leased.class, append(new Command.GrantLease(60_000, "1m")))
                .lease();
        Stream.of("a", "b", "c").forEach(key -> append(lock(key, key, 0, false)));
        shortage = "full";
        String padding = "x".repeat(240);
        int many = (int) (ShortageAllowance.MAX_OUTCOME_BYTES / (2 * padding.length()));
        for (int batch = 0; batch < many; batch += Batch.FULL_WRITES) {
            append(IntStream.range(batch, batch + Batch.FULL_WRITES)
                    .mapToObj(i -> keyed(padding + i, lock("a", "other", 0, false)))
                    .toList());
        }
        assertInstanceOf(Outcome.Deleted.class, append(keyed(padding + "a", DELETE)), "failed tries take nothing");
        append(IntStream.range(0, many)
                .mapToObj(i -> keyed(padding + i, DELETE))
                .toList());

        Command deleteA = new Command.Delete(bytes("a"), Condition.ALWAYS);
        String key = padding + "refused";
        assertRefused("allowance", append(keyed(key, DELETE)));
        assertRefused("allowance", append(keyed(key, new Command.Delete(bytes("a"), new Condition.Absent()))));
        assertRefused("allowance", append(new Write(deleteA, null, idempotencyKey(key), new HeldLock(KEY, 1))));
        assertRefused("allowance", append(keyed(key, lock("d", "d", 0, false))));
        assertInstanceOf(Outcome.Deleted.class, append(DELETE));
        assertInstanceOf(Outcome.Leased.class, append(keyed(key, new Command.RenewLease(lease))));
        assertFalse(node.store.mayHaveOutcome(idempotencyKey(key)));
        assertInstanceOf(Outcome.Deleted.class, append(keyed(key + 1, deleteA)));
        assertInstanceOf(Outcome.Replayed.class, append(keyed(key + 1, deleteA)));
        assertInstanceOf(
                Outcome.Transacted.class,
                append(keyed(key + 2, transaction(new Operation.DeleteRange(KeyRange.ALL, 1)))));
        assertInstanceOf(Outcome.RecordsDeleted.class, append(keyed(key + 3, new Command.RevokeLease(lease))));
        assertEquals(1, node.store.keys());
    }

    @Test
    void when_largeWritesDeleteNothing_then_theLogStopsGrowing() {
        append(new Command.RaiseLevel(Level.NEWEST));
        append(new Command.Put(KEY, new byte[LARGE], "", Condition.ALWAYS));
        shortage = "full";
        loggedBytes = 0;
        byte[] other = new byte[LARGE];
        other[0] = 1;
        for (int i = 0; i < 8; i++) {
            append(deleteIf(other));
        }
        assertRefused("allowance", append(deleteIf(other)));
        assertTrue(loggedBytes <= ShortageAllowance.MAX_LOG_BYTES, "" + loggedBytes);
        append(deleteIf(new byte[LARGE]));
        assertEquals(0, node.store.keys());
    }

    @Test
    void when_renewalsWithLongKeysUseUpTheAllowance_then_onlyHoldersRenew() {
        append(new Command.RaiseLevel(Level.NEWEST));
        String key = "k".repeat(32 << 10);
        long token = assertInstanceOf(Outcome.Locked.class, append(lock(key, "1", 0, false)))
                .fencingToken();
        shortage = "full";
        Command lost = new Command.RenewLock(bytes(key), token + 1, 0, "");
        append(Collections.nCopies((int) ShortageAllowance.MAX_LOG_BYTES / key.length(), new Write(lost)));
        assertRefused("allowance", append(lost));
        assertInstanceOf(Outcome.Locked.class, append(new Command.RenewLock(bytes(key), token, 0, "")));
    }

    @Test
    void when_tokensUseUpTheirAllowance_then_theyCanStillBeRevoked() {
        runShort();
        List<Permission> allow = List.of(new Permission(Permission.Access.READ, true, new byte[LARGE / 2]));
        assertInstanceOf(Outcome.TokenWritten.class, append(new Command.CreateToken("a", "", KEY, allow, 0, "")));
        assertRefused("allowance", append(new Command.CreateToken("b", "", KEY, allow, 0, "")));
        assertInstanceOf(Outcome.TokenWritten.class, append(new Command.DeleteToken("a")));
    }

    private void runShort() {
        append(new Command.RaiseLevel(Level.NEWEST));
        shortage = "full";
    }

    private static void assertRefused(String why, Outcome outcome) {
        String text = assertInstanceOf(Outcome.OutOfSpace.class, outcome).shortage();
        assertTrue(text.contains(why), text);
    }

    private static Command lock(String key, String ticket, int valueBytes, boolean waits) {
        LockRequest request = new LockRequest(bytes(ticket), new byte[valueBytes], "", new Lifetime.Ttl(60_000), "1m");
        return new Command.Lock(bytes(key), request, waits);
    }

    private static Command deleteIf(byte[] value) {
        return new Command.Transaction(
                List.of(new Comparison.ValueIs(KEY, value)), List.of(new Operation.Delete(KEY)), List.of());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private Outcome append(Write write) {
        return append(List.of(write)).get(0);
    }

    private Outcome append(Command command) {
        return append(List.of(new Write(command))).get(0);
    }

    private List<Outcome> append(List<Write> writes) {
        return gate.append(writes, passed -> CompletableFuture.completedFuture(apply(passed)))
                .join();
    }

    private List<Outcome> apply(List<Write> writes) {
        byte[] entry = ProposalCodec.encode(new Proposal(0, clusterMillis, writes), node.store.level());
        loggedBytes += entry.length;
        return node.store
                .apply(List.of(new Entry(node.store.appliedIndex() + 1, 1, ByteBuffer.wrap(entry))))
                .get(0);
    }

    private static Write once(String key) {
        return keyed(key, PUT);
    }

    private static Write keyed(String key, Command command) {
        return new Write(command, null, idempotencyKey(key), null);
    }

    private static IdempotencyKey idempotencyKey(String key) {
        return new IdempotencyKey(bytes(key), new byte[] {1});
    }

    private static Command transaction(Operation... then) {
        return new Command.Transaction(List.of(), List.of(then), List.of());
    }
}
