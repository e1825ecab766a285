package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Comparison.Relation;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.Stamp;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins every byte that is stored or sent. A change here is a change of format: old bytes must stay readable. */
class GoldenBytesTest {
    private static final byte[] KEY = {'k', 0};
    private static final byte[] VALUE = {'v', (byte) 0xFF};
    private static final Condition IN = new Condition.RevisionIn(Set.of(9L, 2L, 300L));
    private static final Condition NOT_IN = new Condition.RevisionNotIn(Set.of(7L));

    private static final String CLOCK = "0000018bcfe56800";
    private static final String PUT_KEY = "00000002" + "6b00";
    private static final String PUT_REST = PUT_KEY + "0000000a" + "746578742f706c61696e" + "00000002" + "76ff";
    private static final KeyRecord STORED = new KeyRecord(9, 7, 2, 0, 0, null, 0, null, "text/plain", VALUE);
    private static final String RECORD = "01" + "01" + "00" + "0000000000000009" + "0000000000000007"
            + "0000000000000002" + "0000000a" + "746578742f706c61696e" + "00000002" + "76ff";
    private static final String REVISIONS_IN =
            "00000003" + "0000000000000002" + "0000000000000009" + "000000000000012c";
    private static final String REVISIONS_NOT_IN = "00000001" + "0000000000000007";

    @Test
    void when_putIsEncoded_then_bytesAreGolden() {
        requireProposal("01" + CLOCK + "01" + "00" + PUT_REST, put(Condition.ALWAYS));
        requireProposal("01" + CLOCK + "01" + "01" + PUT_REST, put(new Condition.Exists()));
        requireProposal("01" + CLOCK + "01" + "02" + PUT_REST, put(new Condition.Absent()));
        requireProposal("01" + CLOCK + "01" + "03" + REVISIONS_IN + PUT_REST, put(IN));
        requireProposal("01" + CLOCK + "01" + "04" + REVISIONS_NOT_IN + PUT_REST, put(NOT_IN));
    }

    @Test
    void when_deleteIsEncoded_then_bytesAreGolden() {
        requireProposal("01" + CLOCK + "02" + "00" + PUT_KEY, new Command.Delete(KEY, Condition.ALWAYS));
        requireProposal("01" + CLOCK + "02" + "01" + PUT_KEY, new Command.Delete(KEY, new Condition.Exists()));
        requireProposal("01" + CLOCK + "02" + "02" + PUT_KEY, new Command.Delete(KEY, new Condition.Absent()));
        requireProposal("01" + CLOCK + "02" + "03" + REVISIONS_IN + PUT_KEY, new Command.Delete(KEY, IN));
        requireProposal("01" + CLOCK + "02" + "04" + REVISIONS_NOT_IN + PUT_KEY, new Command.Delete(KEY, NOT_IN));
    }

    @Test
    void when_severalCommandsAreEncoded_then_bytesAreGolden() {
        requireProposal(
                "02" + CLOCK + "00000003" + "01" + "01" + PUT_REST + "02" + "04" + REVISIONS_NOT_IN + PUT_KEY + "01"
                        + "00" + PUT_REST,
                put(new Condition.Exists()),
                new Command.Delete(KEY, NOT_IN),
                put(Condition.ALWAYS));
    }

    @Test
    void when_compactIsEncoded_then_bytesAreGolden() {
        requireProposal("01" + CLOCK + "03" + "00000000000186a0", new Command.Compact(100_000));
    }

    @Test
    void when_changeOfMembersIsEncoded_then_bytesAreGolden() {
        String member = "00000001" + "6e" + "00000002" + "6964" + "00000003" + "723a31" + "00000003" + "683a32";
        Membership membership = new Membership(9, List.of(new Member("n", "id", "r:1", "h:2")), List.of("x"));
        String bytes = "0000000000000009" + "00000001" + member + "00000001" + "00000001" + "78";
        requireProposal("01" + CLOCK + "04" + bytes, new Command.ChangeMembers(membership));
        assertEquals("01" + bytes, HexFormat.of().formatHex(membership.encode()));
        assertEquals(membership, Membership.decode(membership.encode()));
    }

    @Test
    void when_membersObserve_then_bytesAreGolden() {
        String member = "00000001" + "6e" + "00000002" + "6964" + "00000003" + "723a31" + "00000003" + "683a32";
        Membership membership =
                new Membership(9, List.of(new Member("n", "id", "r:1", "h:2").observing(true)), List.of());
        String bytes = "0000000000000009" + "00000001" + member + "01" + "00000000";
        requireProposal(
                "06" + CLOCK + "0000000000000000" + "00000001" + "16" + bytes, new Command.ChangeMembers(membership));
        assertEquals("02" + bytes, HexFormat.of().formatHex(membership.encode()));
        assertEquals(membership, Membership.decode(membership.encode()));
    }

    @Test
    void when_checkIsEncoded_then_bytesAreGolden() {
        requireProposal("06" + CLOCK + "0000000000000000" + "00000001" + "20" + "01", new Command.Check(true));
        requireOutcome("01" + "11" + "0000000000000005" + "0000000000000009", new Outcome.Checked(5, 9));
    }

    @Test
    void when_migrationIsEncoded_then_bytesAreGolden() {
        byte[] key = {'k'};
        String ofKey = "00000001" + "6b";
        List<CopiedRecord> records = List.of(new CopiedRecord(key, 2, 5, 3, 9, new byte[] {'v'}));
        String ofRecords = "00000001" + ofKey + number(2) + number(5) + number(3) + number(9) + "00000001" + "76";
        requireStep("01" + number(5), new MigrationStep.Begin(5));
        requireStep(
                "02" + number(5) + "01" + ofKey + number(6) + "00" + ofRecords,
                new MigrationStep.Copy(
                        new MigrationStep.Position(5, key), new MigrationStep.Position(6, null), records));
        requireStep("03" + ofRecords, new MigrationStep.Follow(records));
        requireStep("04" + number(5) + "00000001" + ofKey, new MigrationStep.Recall(5, List.of(key)));
        requireStep(
                "05" + "00000001" + number(9) + number(60) + number(20),
                new MigrationStep.SetLeases(List.of(new MigrationStep.CopiedLease(9, 60, 20))));
        requireStep("06" + number(5) + "00000000", new MigrationStep.Finish(5, List.of()));
        requireStep("07", new MigrationStep.Abort());
        requireOutcome("01" + "12" + number(5), new Outcome.Migrated(5));
    }

    private static void requireStep(String bytes, MigrationStep step) {
        requireProposal(
                "06" + CLOCK + number(0) + "00000001" + "21" + number(-2) + bytes, new Command.Migrate(-2, step));
    }

    private static String number(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    @Test
    void when_takeOverIsEncoded_then_bytesAreGolden() {
        String member = "00000001" + "6e" + "00000002" + "6964" + "00000003" + "723a31" + "00000003" + "683a32";
        Membership membership = new Membership(9, List.of(new Member("n", "id", "r:1", "h:2")), List.of("x"));
        String bytes = "01" + "0000000000000009" + "00000001" + member + "00000001" + "00000001" + "78";
        requireProposal(
                "06" + CLOCK + "0000000000000000" + "00000001" + "1f" + "000000003b9aca00" + "0000002f" + bytes,
                new Command.TakeOver(1_000_000_000, membership));
    }

    /** The entry's version makes a build of level 1 ask to be upgraded. */
    @Test
    void when_aHigherLevelIsEncoded_then_bytesAreGolden() {
        requireProposal("03" + CLOCK + "00000001" + "05" + "02", new Command.RaiseLevel(2));
        requireOutcome("01" + "06" + "0000000000000009" + "02", new Outcome.LevelRaised(9, 2));
        requireOutcome("01" + "ff" + "0000000000000009" + "00000004" + "66756c6c", new Outcome.OutOfSpace(9, "full"));
        StoreException tooHigh = assertThrows(
                StoreException.class,
                () -> ProposalCodec.decode(ByteBuffer.wrap(hex("03" + CLOCK + "00000001" + "05" + "0d"))));
        assertEquals(
                "the cluster was raised to level 13, this build understands up to 12: upgrade this node",
                tooHigh.getMessage());
    }

    @Test
    void when_outcomeIsEncoded_then_bytesAreGolden() {
        requireOutcome("01" + "01" + "0000000000000005" + "01", new Outcome.Written(5, true));
        requireOutcome("01" + "01" + "0000000000000005" + "00", new Outcome.Written(5, false));
        requireOutcome("01" + "02" + "0000000000000006" + "01", new Outcome.Deleted(6, true));
        requireOutcome("01" + "02" + "0000000000000006" + "00", new Outcome.Deleted(6, false));
        requireOutcome("01" + "03" + "0000000000000007" + "0000000000000002", new Outcome.ConditionFailed(7, 2));
        requireOutcome("01" + "04" + "0000000000000008" + "0000000000000003", new Outcome.Compacted(8, 3));
        requireOutcome("01" + "05" + "0000000000000009" + "01", new Outcome.MembersChanged(9, true));
        requireOutcome(
                "01" + "01" + "0000000000000005" + "01" + "03" + "0000000000000005" + "0000000000000002",
                new Outcome.Written(5, true),
                new Outcome.ConditionFailed(5, 2));
    }

    @Test
    void when_transactionsAreEncoded_then_bytesAreGolden() {
        KeyRange range = new KeyRange(KEY, null);
        Command.Transaction transaction = new Command.Transaction(
                List.of(
                        new Comparison.Exists(KEY, true),
                        new Comparison.ValueIs(KEY, VALUE),
                        new Comparison.NumberIs(KEY, Comparison.Field.VERSION, Comparison.Relation.LESS, 7)),
                List.of(
                        new Operation.Put(KEY, VALUE, "a", Lifetime.FOREVER),
                        new Operation.Append(KEY, VALUE, "", Lifetime.FOREVER),
                        new Operation.Add(KEY, -1, Lifetime.FOREVER),
                        new Operation.Delete(KEY),
                        new Operation.Get(KEY)),
                List.of(
                        new Operation.DeleteRange(range, 0),
                        new Operation.ListRange(new KeyRange(new byte[0], KEY), 9, true, false)));
        String key = "00000002" + "6b00";
        String value = "00000002" + "76ff";
        String bytes = "03" + CLOCK + "00000001" + "06" + "00000003" + "01" + key + "01" + "02" + key + value + "03"
                + key
                + "02" + "02" + "0000000000000007" + "00000005" + "01" + key + "00000001" + "61" + value + "02" + key
                + "00000000" + value + "03" + key + "ffffffffffffffff" + "04" + key + "06" + key + "00000002" + "05"
                + key
                + "00" + "00000000" + "07" + "00000000" + "01" + key + "00000009" + "01" + "00";
        byte[] encoded = ProposalCodec.encode(new Proposal(Long.parseLong(CLOCK, 16), transaction));
        assertEquals(bytes, Rows.hex(encoded));
        assertEquals(bytes, Rows.hex(ProposalCodec.encode(ProposalCodec.decode(ByteBuffer.wrap(encoded)))));
        requireOnlyWhole(encoded, cut -> ProposalCodec.decode(ByteBuffer.wrap(cut)));

        List<Outcome> outcomes = List.of(
                new Outcome.Transacted(
                        5,
                        true,
                        List.of(
                                new OperationResult.Put(true),
                                new OperationResult.Appended(KEY),
                                new OperationResult.Added(-1),
                                new OperationResult.Deleted(3),
                                new OperationResult.Got(KEY, null),
                                new OperationResult.Listed(
                                        List.of(new OperationResult.Item(KEY, STORED)), true, false))),
                new Outcome.NotPossible(5, Outcome.Reason.NOT_A_NUMBER, 2));
        String results = "01" + "07" + "0000000000000005" + "01" + "00000006" + "01" + "01" + "02" + key + "03"
                + "ffffffffffffffff" + "04" + "0000000000000003" + "06" + key + "00000000" + "07" + "01" + "00"
                + "00000001" + key
                + "0000002f" + RECORD + "08" + "0000000000000005" + "02" + "00000002";
        assertEquals(results, Rows.hex(OutcomeCodec.encode(outcomes)));
        assertEquals(results, Rows.hex(OutcomeCodec.encode(OutcomeCodec.decode(ByteBuffer.wrap(hex(results))))));
    }

    @Test
    void when_limitsAreEncoded_then_bytesAreGolden() {
        String time = "00000000000003e8";
        String id = "0000000000000007";
        requireTimed(
                "08" + "01" + "01" + "00" + PUT_REST,
                new Command.Put(KEY, VALUE, "text/plain", Condition.ALWAYS, Lifetime.KEPT));
        requireTimed(
                "08" + "02" + time + "01" + "00" + PUT_REST,
                new Command.Put(KEY, VALUE, "text/plain", Condition.ALWAYS, new Lifetime.Ttl(1_000)));
        requireTimed(
                "08" + "03" + id + "01" + "00" + PUT_REST,
                new Command.Put(KEY, VALUE, "text/plain", Condition.ALWAYS, new Lifetime.OfLease(7)));
        requireTimed("09" + time + "00000002" + "3173", new Command.GrantLease(1_000, "1s"));
        requireTimed("0a" + id, new Command.RenewLease(7));
        requireTimed("0b" + id, new Command.RevokeLease(7));
        requireTimed("0c" + "00000001" + PUT_KEY + "00000001" + id, new Command.Expire(List.of(KEY), List.of(7L)));
        requireTimed(
                "06" + "00000000" + "00000001" + "08" + "01" + "03" + PUT_KEY + "0000000000000001" + "00000000",
                new Command.Transaction(List.of(), List.of(new Operation.Add(KEY, 1, Lifetime.KEPT)), List.of()));
        requireTimed("05" + "03", new Command.RaiseLevel(3));
        requireOutcome(
                "01" + "0b" + "0000000000000005" + id + "00000002" + "3173" + time + "00000000000003e9",
                new Outcome.Leased(5, 7, "1s", new ExpiryTime(1_000, 1_001)));
        requireOutcome("01" + "0c" + "0000000000000005" + "0000000000000002", new Outcome.RecordsDeleted(5, 2));

        String record = "01" + "01" + "%s" + "0000000000000009" + "0000000000000007" + "0000000000000002" + "%s"
                + "00000000" + "00000002" + "76ff";
        KeyRecord limited = new KeyRecord(9, 7, 2, 0, 0, new ExpiryTime(1_000, 1_001), 0, null, "", VALUE);
        requireRecord(record.formatted("04", time + "00000000000003e9"), limited);
        requireRecord(record.formatted("08", id), new KeyRecord(9, 7, 2, 0, 0, null, 7, null, "", VALUE));
        requireRecord(
                record.formatted("0c", time + "00000000000003e9" + id),
                new KeyRecord(9, 7, 2, 0, 0, new ExpiryTime(1_000, 1_001), 7, null, "", VALUE));

        ClusterTime gone = new ClusterTime(5, 2, List.of(new ClusterTime.LeaderlessTime(3, 4)), 0);
        String bytes =
                "01" + "0000000000000005" + "0000000000000002" + "00000001" + "0000000000000003" + "0000000000000004";
        assertEquals(bytes, Rows.hex(gone.encode()));
        assertEquals(gone, ClusterTime.decode(hex(bytes)));
        ClusterTime led = new ClusterTime(5, 2, List.of(), 4);
        String since = "02" + "0000000000000005" + "0000000000000002" + "00000000" + "0000000000000004";
        assertEquals(since, Rows.hex(led.encode()));
        assertEquals(led, ClusterTime.decode(hex(since)));
        assertEquals(
                "02" + "04" + "00000002" + "6b00" + "00000001" + "ff",
                Rows.hex(new Change(Change.Kind.EXPIRE, KEY, new byte[] {-1}).encode()));
        assertEquals(
                Change.Kind.EXPIRE,
                Change.decode(hex("02" + "04" + "00000002" + "6b00" + "00000001" + "ff"))
                        .kind());
    }

    @Test
    void when_locksAreEncoded_then_bytesAreGolden() {
        String ticket = "00000001" + "07";
        String token = "0000000000000005";
        String ttl = "00000000000003e8";
        LockRequest request = new LockRequest(new byte[] {7}, VALUE, "", new Lifetime.Ttl(1_000), "1s");
        String asked = ticket + "00000002" + "76ff" + "00000000" + "02" + ttl + "00000002" + "3173";
        requireTimed("0e" + PUT_KEY + "01" + asked, new Command.Lock(KEY, request, true));
        requireTimed("0f" + PUT_KEY + token + ttl + "00000002" + "3173", new Command.RenewLock(KEY, 5, 1_000, "1s"));
        requireTimed(
                "10" + "00000001" + PUT_KEY + ticket,
                new Command.KeepWaiting(List.of(new Command.KeepWaiting.LockTicket(KEY, new byte[] {7}))));
        requireTimed(
                "04",
                "0d" + PUT_KEY + token + "0a" + token,
                new Write(new Command.RenewLease(5), null, null, new HeldLock(KEY, 5)));
        requireOutcome("01" + "0d" + token + token + "00000002" + "3173", new Outcome.Locked(5, 5, "1s"));
        requireOutcome("01" + "0f" + token, new Outcome.LockQueued(5));
        String held = "01" + "0e" + token + "0000002f" + RECORD;
        assertEquals(held, Rows.hex(OutcomeCodec.encode(OutcomeCodec.decode(ByteBuffer.wrap(hex(held))))));
        requireRecord(
                "01" + "01" + "14" + "0000000000000009" + "0000000000000007" + "0000000000000002" + ttl
                        + "00000000000003e9" + ticket + "00000002" + "3173" + "00000000" + "00000002" + "76ff",
                new KeyRecord(
                        9, 7, 2, 0, 0, new ExpiryTime(1_000, 1_001), 0, new Holder(new byte[] {7}, "1s"), "", VALUE));
    }

    @Test
    void when_aLockIsReleasedWithADelay_orRefused_then_bytesAreGolden() {
        requireTimed(
                "06",
                "35" + PUT_KEY + number(5) + number(1_000) + "00000002" + "3173",
                new Command.RenewLock(KEY, 5, 1_000, "1s", true));
        Holder released = new Holder(new byte[] {7}, "", true);
        requireRecord(
                "01" + "01" + "54" + number(9) + number(7) + number(2) + number(1_000) + number(1_001) + "00000001"
                        + "07" + "00000000" + "00000000" + "00000002" + "76ff",
                new KeyRecord(9, 7, 2, 0, 0, new ExpiryTime(1_000, 1_001), 0, released, "", VALUE));
        String refused = "01" + "08" + number(5);
        requireOutcome(refused + "17" + "00000000", new Outcome.NotPossible(5, Outcome.Reason.KEY_IS_LOCK, 0));
        requireOutcome(refused + "18" + "00000000", new Outcome.NotPossible(5, Outcome.Reason.NOT_A_LOCK, 0));
        requireOutcome(refused + "19" + "00000000", new Outcome.NotPossible(5, Outcome.Reason.LOCK_OF_OTHER_API, 0));
    }

    /** The entry's version makes a build of level 3 ask to be upgraded. */
    @Test
    void when_tokensAreEncoded_then_bytesAreGolden() {
        String id = "00000001" + "69";
        String version = "0000000000000005";
        List<Permission> allow = List.of(
                new Permission(Access.WRITE, true, KEY),
                new Permission(Access.READ, false, KEY),
                new Permission(Access.OPERATE, false, new byte[0]),
                new Permission(Access.ADMIN, false, new byte[0]));
        String allowed = "00000004" + "02" + "01" + PUT_KEY + "01" + "00" + PUT_KEY + "03" + "00" + "00000000" + "04"
                + "00" + "00000000";
        String ttl = "00000000000003e8";
        requireTimed(
                "05",
                "11" + id + "00000001" + "6e" + "00000002" + "76ff" + allowed + ttl + "00000002" + "3173",
                new Command.CreateToken("i", "n", VALUE, allow, 1_000, "1s"));
        requireTimed("05", "12" + id + allowed, new Command.ChangeToken("i", allow));
        requireTimed(
                "06",
                "12" + id + "00000001" + "06" + "00" + "00000000",
                new Command.ChangeToken("i", List.of(new Permission(Access.BACKUP, null))));
        requireTimed("05", "13" + id, new Command.DeleteToken("i"));
        requireTimed(
                "06",
                "32" + "00000001" + id + ttl,
                new Command.StoreWallDeadlines(List.of(new Command.StoreWallDeadlines.TokenDeadline("i", 1_000))));
        requireTimed("06", "33" + "00" + "01", new Command.RequireTokens(TokenRequirement.NONE, true));
        requireTimed("06", "33" + "01" + "01", new Command.RequireTokens(TokenRequirement.STORED, true));
        requireTimed("06", "33" + "02" + "00", new Command.RequireTokens(TokenRequirement.CLEARED, false));
        requireTimed(
                "05",
                "14" + id + version + "0a" + version,
                new Write(new Command.RenewLease(5), new TokenVersion("i", 5), null, null));
        requireTimed(
                "05",
                "14" + id + version + "07" + PUT_KEY + "00000002" + "76ff" + "0d" + PUT_KEY + version + "0a" + version,
                new Write(
                        new Command.RenewLease(5),
                        new TokenVersion("i", 5),
                        new IdempotencyKey(KEY, VALUE),
                        new HeldLock(KEY, 5)));
        requireTimed("05", "05" + "04", new Command.RaiseLevel(4));
        requireOutcome("01" + "10" + version, new Outcome.TokenWritten(5));
    }

    /** In a cluster of level 5 every entry has the same format, and can have the cluster's time. */
    @Test
    void when_theClusterHasLevel5_then_bytesAreGolden() {
        requireTimed("06", "05" + "05", new Command.RaiseLevel(5));
        requireTimed("06", "05" + "06", new Command.RaiseLevel(6));
        requireTimed("06", "05" + "07", new Command.RaiseLevel(7));
        requireTimed("06", "05" + "08", new Command.RaiseLevel(8));
        requireTimed("06", "05" + "09", new Command.RaiseLevel(9));
        requireTimed("06", "05" + "0a", new Command.RaiseLevel(10));
        requireTimed(
                "06",
                "15" + "0000000000000007" + "00000000000003e8" + "00000002" + "3173",
                new Command.GrantLease(7, 1_000, "1s"));
        Proposal proposal = new Proposal(
                Long.parseLong(CLOCK, 16), 999, List.of(new Write(new Command.Delete(KEY, Condition.ALWAYS))));
        String bytes = "06" + CLOCK + "00000000000003e7" + "00000001" + "02" + "00" + PUT_KEY;
        assertEquals(bytes, Rows.hex(ProposalCodec.encode(proposal, 5)));
        assertEquals(bytes, Rows.hex(ProposalCodec.encode(ProposalCodec.decode(ByteBuffer.wrap(hex(bytes))), 5)));
        assertEquals("01" + CLOCK + "02" + "00" + PUT_KEY, Rows.hex(ProposalCodec.encode(proposal, 4)));
    }

    @Test
    void when_accountsAreChanged_then_bytesAreGolden() {
        String revision = "0000000000000007";
        String start = "06";
        String id = "00000001" + "69";
        String name = "00000001" + "6e";
        requireTimed(start, "18" + revision + "01" + "01", change(new AccountChange.Enable(true)));
        Login login = new Login(VALUE, 9, List.of("n"));
        String password = "00000002" + "76ff" + "00000009" + "00000001" + name;
        requireTimed(
                start,
                "18" + revision + "02" + id + name + "00000002" + "76ff" + password,
                change(new AccountChange.PutUser("i", "n", VALUE, login)));
        requireTimed(start, "18" + revision + "03" + id, change(new AccountChange.DeleteUser("i")));
        List<Permission> allow = List.of(
                new Permission(Access.WRITE_ONLY, true, KEY),
                new Permission(Access.READ, new KeyRange(KEY, new byte[] {'z'})));
        String allowed = "00000002" + "05" + "01" + PUT_KEY + "01" + "02" + PUT_KEY + "01" + "00000001" + "7a";
        requireTimed(
                start,
                "18" + revision + "04" + "01" + name + allowed + "0000000000000005",
                change(new AccountChange.PutRole(new Role("n", allow, 5))));
        requireTimed(start, "18" + revision + "05" + name, change(new AccountChange.DeleteRole("n")));
    }

    private static Command change(AccountChange change) {
        return new Command.ChangeAccounts(7, change);
    }

    @Test
    void when_transactionsOfLevel5AreEncoded_then_bytesAreGolden() {
        String end = "00000001" + "7a";
        KeyRange range = new KeyRange(KEY, new byte[] {'z'});
        KeyRange rest = new KeyRange(KEY, null);
        String none = "00000000";
        String nine = "0000000000000009";
        List<Comparison> compare = List.of(
                new Comparison.ValueIs(KeyRange.ofKey(KEY), Relation.GREATER, VALUE),
                new Comparison.ValueIs(range, Relation.EQUAL, VALUE),
                new Comparison.NumberIs(KEY, Comparison.Field.LEASE, Relation.NOT_EQUAL, 9),
                new Comparison.NumberIs(rest, Comparison.Field.VERSION, Relation.EQUAL, 9));
        String compared = "00000004" + "05" + PUT_KEY + "04" + "00000002" + "76ff" + "04" + "01" + end + "02" + PUT_KEY
                + "00000002" + "76ff" + "03" + PUT_KEY + "03" + "01" + nine + "04" + "00" + "03" + PUT_KEY + "02" + "00"
                + nine;
        requireTimed("06", "06" + compared + none + none, new Command.Transaction(compare, List.of(), List.of()));

        RangeFilter filter = new RangeFilter(9, Order.DESCENDING, Target.MOD, 1, 2, 3, 4, true, false);
        List<Operation> then = List.of(
                new Operation.Put(KEY, VALUE, "", Lifetime.KEPT, Set.of(Option.MUST_EXIST, Option.RETURN_PREVIOUS)),
                new Operation.Put(KEY, new byte[0], "", Lifetime.FOREVER, Set.of(Option.KEEP_VALUE)),
                new Operation.Delete(KEY, true),
                new Operation.DeleteRange(rest, 0, true),
                new Operation.Select(rest, 9, filter),
                new Operation.Nested(new Command.Transaction(List.of(), List.of(), List.of(new Operation.Get(KEY)))));
        String done = "00000006" + "09" + "06" + "08" + "01" + "01" + PUT_KEY + none + "00000002" + "76ff" + "09" + "01"
                + "01" + PUT_KEY + none + none + "09" + "04" + "04" + PUT_KEY + "09" + "04" + "05" + PUT_KEY + "00"
                + none
                + "0a" + PUT_KEY + "00" + nine + nine + "02" + "03" + "0000000000000001" + "0000000000000002"
                + "0000000000000003" + "0000000000000004" + "01" + "00" + "0b" + none + none + "00000001" + "06"
                + PUT_KEY;
        Command.Transaction transaction = new Command.Transaction(List.of(), then, List.of());
        requireTimed("06", "06" + none + done + none, transaction);
        requireTimed("06", "1e" + none + done + none, transaction.inProtobuf());
        requireTimed("06", "28" + nine + "00" + none + done + none, transaction.large(9));
        requireTimed(
                "06",
                "28" + nine + "01" + none + done + none,
                transaction.inProtobuf().large(9));

        List<OperationResult.Item> items = List.of(new OperationResult.Item(KEY, STORED));
        String item = PUT_KEY + "0000002f" + RECORD;
        String results = "01" + "07" + nine + "01" + "00000004" + "08" + item + "00" + "09" + "00000001" + item + "0a"
                + "00000001" + item + nine + "01" + "0b" + "01" + "00000001" + "01" + "01";
        List<Outcome> outcomes = List.of(new Outcome.Transacted(
                9,
                true,
                List.of(
                        new OperationResult.Put(false, items.get(0)),
                        new OperationResult.Deleted(1, items),
                        new OperationResult.Selected(items, 9, true),
                        new OperationResult.Nested(true, List.of(new OperationResult.Put(true))))));
        assertEquals(results, Rows.hex(OutcomeCodec.encode(outcomes)));
        assertEquals(results, Rows.hex(OutcomeCodec.encode(OutcomeCodec.decode(ByteBuffer.wrap(hex(results))))));
    }

    @Test
    void when_quotasAreEncoded_then_bytesAreGolden() {
        requireTimed("06", "34" + PUT_KEY + number(9) + number(2), new Command.SetQuota(KEY, 9, 2));
        requireTimed("06", "34" + "00000000" + number(Long.MAX_VALUE).repeat(2), Command.SetQuota.removal(new byte[0]));
        Quota quota = new Quota(KEY, 9, 2, 7, 1);
        String bytes = number(5) + PUT_KEY + "01" + number(9) + number(2) + number(7) + number(1);
        String outcomes = "01" + "14" + bytes + "15" + bytes;
        assertEquals(
                outcomes,
                Rows.hex(OutcomeCodec.encode(
                        List.of(new Outcome.QuotaWritten(5, quota), new Outcome.OverQuota(5, quota)))));
        assertEquals(outcomes, Rows.hex(OutcomeCodec.encode(OutcomeCodec.decode(ByteBuffer.wrap(hex(outcomes))))));
    }

    @Test
    void when_aCountIsCompared_then_bytesAreGolden() {
        List<Comparison> compare = List.of(
                new Comparison.CountIs(KeyRange.ofKey(KEY), Relation.EQUAL, 1),
                new Comparison.CountIs(new KeyRange(KEY, null), Relation.LESS, 9));
        requireTimed(
                "06",
                "06" + "00000002" + "06" + PUT_KEY + "00" + number(1) + "04" + "00" + "06" + PUT_KEY + "02" + number(9)
                        + "00000000" + "00000000",
                new Command.Transaction(compare, List.of(), List.of()));
    }

    @Test
    void when_anIdempotencyKeyHasAToken_then_bytesAreGolden() {
        IdempotencyKey key =
                IdempotencyKey.ofToken(KEY, hex("aa".repeat(32)), hex("bb".repeat(32)), hex("cc".repeat(32)));
        requireTimed(
                "06",
                "07" + PUT_KEY + "00000038" + "aa".repeat(32) + "bb".repeat(16) + "cc".repeat(8) + "0a" + number(5),
                new Write(new Command.RenewLease(5), null, key, null));
    }

    @Test
    void when_aChangeHasAStamp_then_bytesAreGolden() {
        Stamp stamp = new Stamp(9, "n");
        String bytes = "03" + "01" + PUT_KEY + "00000000" + number(9) + "00000001" + "6e";
        assertEquals(bytes, Rows.hex(new Change(Change.Kind.PUT, KEY, null, stamp).encode()));
        assertEquals(stamp, Change.decode(hex(bytes)).stamp());
        requireOnlyWhole(hex(bytes), Change::decode);
    }

    @Test
    void when_quotasAndTimesAreStored_then_bytesAreGolden(@TempDir Path folder) {
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            List<Command> commands = List.of(
                    new Command.RaiseLevel(11),
                    new Command.SetQuota(KEY, 9, 2),
                    put(Condition.ALWAYS),
                    new Command.Expire(List.of(), List.of()));
            for (Command command : commands) {
                long index = store.appliedIndex() + 1;
                Proposal proposal = new Proposal(index == 4 ? 8 : 9, 1, List.of(new Write(command)));
                store.apply(List.of(new Entry(index, 1, ByteBuffer.wrap(ProposalCodec.encode(proposal)))));
            }
            Map<String, String> meta = Rows.of(store, folder.resolve("rows")).get(Family.META);
            assertEquals("01" + number(9) + number(2) + number(4) + number(1), meta.get("10" + "6b00"));
            assertEquals("", meta.get("11" + number(2)));
            assertEquals(number(2), meta.get("12" + number(1)));
            assertEquals(number(1) + number(0), meta.get(Rows.hex(TestLog.key("oldest-time"))));
        }
    }

    private static void requireRecord(String golden, KeyRecord record) {
        assertEquals(golden, Rows.hex(RecordCodec.encode(record)));
        assertTrue(Model.same(record, RecordCodec.decode(hex(golden))));
    }

    /** In an entry with the cluster's time. */
    private static void requireTimed(String golden, Command command) {
        requireTimed("04", golden, new Write(command));
    }

    @Test
    void when_anEntryReportsAStall_then_bytesAreGolden() {
        String bytes = "07" + CLOCK + "00000000000003e7" + "0000000000000009" + "00000001" + "0a" + "0000000000000005";
        Proposal proposal =
                new Proposal(Long.parseLong(CLOCK, 16), 999, 9, List.of(new Write(new Command.RenewLease(5))));
        assertEquals(bytes, Rows.hex(ProposalCodec.encode(proposal, Level.STALL_GRACE)));
        assertEquals(proposal, ProposalCodec.decode(ByteBuffer.wrap(hex(bytes))));
        requireOnlyWhole(hex(bytes), cut -> ProposalCodec.decode(ByteBuffer.wrap(cut)));
    }

    private static void requireTimed(String version, String golden, Command command) {
        requireTimed(version, golden, new Write(command));
    }

    private static void requireTimed(String version, String golden, Write write) {
        String bytes = version + CLOCK + "00000000000003e7" + "00000001" + golden;
        byte[] encoded = ProposalCodec.encode(new Proposal(Long.parseLong(CLOCK, 16), 999, List.of(write)));
        assertEquals(bytes, Rows.hex(encoded));
        assertEquals(bytes, Rows.hex(ProposalCodec.encode(ProposalCodec.decode(ByteBuffer.wrap(encoded)))));
        requireOnlyWhole(encoded, cut -> ProposalCodec.decode(ByteBuffer.wrap(cut)));
    }

    @Test
    void when_rowsAreEncoded_then_bytesAreGolden() {
        assertEquals(RECORD, Rows.hex(RecordCodec.encode(STORED)));
        assertTrue(Model.same(STORED, RecordCodec.decode(hex(RECORD))));
        assertEquals(new Version(9, 7, 2, 0), Version.of(hex(RECORD)));

        String later = "01" + "01" + "03" + "0000000000000009" + "0000000000000007" + "0000000000000002" + "00000004"
                + "0000019400000000" + "00000000" + "00000002" + "76ff";
        KeyRecord fourth = new KeyRecord(9, 7, 2, 4, 0x19400000000L, null, 0, null, "", VALUE);
        assertEquals(later, Rows.hex(RecordCodec.encode(fourth)));
        assertTrue(Model.same(fourth, RecordCodec.decode(hex(later))));
        assertEquals(new Version(9, 7, 2, 4), Version.of(hex(later)));

        assertEquals(
                "02" + "01" + "00000002" + "6b00" + "00000000",
                Rows.hex(new Change(Change.Kind.PUT, KEY, null).encode()));
        assertEquals(
                "02" + "02" + "00000002" + "6b00" + "0000002f" + RECORD,
                Rows.hex(new Change(Change.Kind.DELETE, KEY, hex(RECORD)).encode()));
        assertEquals(
                "01" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0000000000000004"
                        + "0000000000000005" + "0000000000000006",
                Rows.hex(new StoreState(1, 2, 3, 4, 5, 6).encode()));
    }

    @Test
    void when_rowKeysAreMade_then_bytesAreGolden() {
        assertEquals("6b00ff" + "0000" + "fffffffffffffffa", Rows.hex(Keys.history(KEY, 5)));
        assertEquals("0000" + "0000000000000005", Rows.hex(Keys.note(5)));
        assertEquals("0000" + "0000000000000005" + "00000002", Rows.hex(Keys.note(5, 2)));
        assertEquals("6b" + "0000" + "ffffffffffffffff", Rows.hex(Keys.history(new byte[] {'k'}, 0)));
        assertEquals("0000000000000005" + "00000001", Rows.hex(Keys.change(5, 1)));
    }

    @Test
    void when_rowKeysAreSorted_then_keysStayApartAndNewestComesFirst() {
        for (byte[] a : TestLog.KEYS) {
            assertTrue(Arrays.compareUnsigned(Keys.history(a, 9), Keys.history(a, 8)) < 0);
            assertTrue(Arrays.compareUnsigned(Keys.newestHistory(a), Keys.history(a, 9)) < 0);
            assertTrue(Arrays.compareUnsigned(Keys.note(Long.MAX_VALUE), Keys.newestHistory(a)) < 0);
            for (byte[] b : TestLog.KEYS) {
                int order = Integer.signum(Arrays.compareUnsigned(a, b));
                assertEquals(order, Integer.signum(Arrays.compareUnsigned(Keys.history(a, 5), Keys.history(b, 5))));
                if (order < 0) {
                    assertTrue(Arrays.compareUnsigned(Keys.history(a, 0), Keys.newestHistory(b)) < 0);
                }
            }
        }
    }

    @Test
    void when_bytesAreCutOrTooMany_then_decodingThrows() {
        byte[] proposal = ProposalCodec.encode(new Proposal(1, put(IN)));
        requireOnlyWhole(proposal, bytes -> ProposalCodec.decode(ByteBuffer.wrap(bytes)));
        byte[] several = ProposalCodec.encode(new Proposal(1, writes(put(IN), put(NOT_IN))));
        requireOnlyWhole(several, bytes -> ProposalCodec.decode(ByteBuffer.wrap(bytes)));
        byte[] outcome = OutcomeCodec.encode(List.of(new Outcome.Written(1, true)));
        requireOnlyWhole(outcome, bytes -> OutcomeCodec.decode(ByteBuffer.wrap(bytes)));
        requireOnlyWhole(
                RecordCodec.encode(new KeyRecord(1, 1, 1, 0, 0, null, 0, null, "a", VALUE)), RecordCodec::decode);
        requireOnlyWhole(new Change(Change.Kind.PUT, KEY, VALUE).encode(), Change::decode);
        requireOnlyWhole(new StoreState(1, 2, 3, 4, 5, 6).encode(), StoreState::decode);
    }

    private static void requireOnlyWhole(byte[] whole, Consumer<byte[]> decode) {
        decode.accept(whole);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(StoreException.class, () -> decode.accept(cut), "cut to " + length);
        }
        assertThrows(StoreException.class, () -> decode.accept(Arrays.copyOf(whole, whole.length + 1)));
    }

    @Test
    void when_bytesMakeNoSense_then_decodingThrows() {
        String once = "07" + PUT_KEY + "00000000";
        List<String> proposals = List.of(
                "00" + CLOCK + "03" + "0000000000000001",
                "01" + "ffffffffffffffff" + "03" + "0000000000000001",
                "01" + CLOCK + "03" + "ffffffffffffffff",
                "01" + CLOCK + "05" + "0000000000000001",
                "01" + CLOCK + "02" + "05" + PUT_KEY,
                "01" + CLOCK + "02" + "00" + "00000000",
                "01" + CLOCK + "02" + "00" + "7fffffff" + "6b",
                "01" + CLOCK + "02" + "00" + "ffffffff" + "6b",
                "01" + CLOCK + "02" + "03" + "7fffffff" + PUT_KEY,
                "01" + CLOCK + "02" + "03" + "00000002" + "0000000000000002" + "0000000000000002" + PUT_KEY,
                "01" + CLOCK + "01" + "00" + PUT_KEY + "00000001" + "ff" + "00000000",
                "02" + CLOCK + "00000000",
                "03" + CLOCK + "00000001" + "05" + "01",
                "03" + CLOCK + "00000001" + "02" + "00" + PUT_KEY,
                "01" + CLOCK + "05" + "02",
                "02" + CLOCK + "7fffffff" + "02" + "00" + PUT_KEY,
                "02" + CLOCK + "00000001" + "02" + "00" + PUT_KEY,
                "02" + CLOCK + "00000002" + "02" + "00" + PUT_KEY + "03" + "0000000000000001",
                "03" + CLOCK + "00000001" + once + once + "02" + "00" + PUT_KEY,
                "04" + CLOCK + CLOCK + "00000001" + "0d" + PUT_KEY + CLOCK + once + "02" + "00" + PUT_KEY);
        for (String bytes : proposals) {
            assertThrows(StoreException.class, () -> ProposalCodec.decode(ByteBuffer.wrap(hex(bytes))), bytes);
        }
        for (String bytes : List.of("0107" + "0000000000000001" + "01", "0101" + "0000000000000001" + "02")) {
            assertThrows(StoreException.class, () -> OutcomeCodec.decode(ByteBuffer.wrap(hex(bytes))), bytes);
        }
        String unknownFlag = "010180" + "000000000000000100000000000000010000000000000001" + "00000000" + "00000000";
        assertThrows(StoreException.class, () -> RecordCodec.decode(hex(unknownFlag)));
        assertThrows(StoreException.class, () -> RecordCodec.decode(hex("0102")));
        assertThrows(StoreException.class, () -> Change.decode(hex("0101" + "0000000000000007" + "00000002" + "6b00")));
        assertThrows(StoreException.class, () -> Change.decode(hex("0203" + "00000002" + "6b00" + "00000000")));
        assertThrows(StoreException.class, () -> Change.decode(hex("0205" + "00000002" + "6b00" + "00000000")));
    }

    @Test
    void when_formatIsNewer_then_operatorIsToldToUpgrade() {
        StoreException entry =
                assertThrows(StoreException.class, () -> ProposalCodec.decode(ByteBuffer.wrap(hex("08ff"))));
        assertEquals("log entry has format version 8, this build reads up to 7: upgrade this node", entry.getMessage());
        StoreException outcome =
                assertThrows(StoreException.class, () -> OutcomeCodec.decode(ByteBuffer.wrap(hex("ff"))));
        assertEquals(
                "outcome has format version 255, this build reads up to 1: upgrade this node", outcome.getMessage());
    }

    @Test
    void when_theClusterItselfCompacts_then_bytesAreGolden() {
        String head = "06" + "0000000000000001" + "0000000000000000" + "00000001";
        String root = "14" + "00000004" + "726f6f74" + "0000000000000000";
        String compact = "03" + "0000000000000007";
        assertArrayEquals(
                hex(head + compact),
                ProposalCodec.encode(new Proposal(1, List.of(new Write(new Command.Compact(7)))), 8));
        assertArrayEquals(
                hex(head + root + compact),
                ProposalCodec.encode(
                        new Proposal(1, List.of(new Write(new Command.Compact(7), TokenVersion.ROOT, null, null))), 9));
        assertArrayEquals(
                hex(head + root + "22" + "0000000000000007"),
                ProposalCodec.encode(new Proposal(1, List.of(Write.ownCompaction(7))), 10));
    }

    @Test
    void when_proposalIsNotAllowed_then_encodingThrows() {
        List<Proposal> wrong = List.of(
                new Proposal(-1, new Command.Compact(1)),
                new Proposal(1, new Command.RaiseLevel(1)),
                new Proposal(1, new Command.RaiseLevel(13)),
                new Proposal(1, writes(new Command.TakeOver(1, Membership.NONE), put(IN))),
                new Proposal(1, List.of()),
                new Proposal(1, writes(put(IN), new Command.Compact(1))),
                new Proposal(1, writes(new Command.ChangeMembers(Membership.NONE), put(IN))));
        for (Proposal proposal : wrong) {
            assertThrows(IllegalArgumentException.class, () -> ProposalCodec.encode(proposal));
        }
    }

    private static Command put(Condition condition) {
        return new Command.Put(KEY, VALUE, "text/plain", condition);
    }

    /** Also from the middle of a buffer in the wrong byte order, whose position stays. */
    private static void requireProposal(String golden, Command... listed) {
        byte[] bytes = ProposalCodec.encode(new Proposal(1_700_000_000_000L, writes(listed)));
        assertEquals(golden, Rows.hex(bytes));
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length + 2).order(ByteOrder.LITTLE_ENDIAN);
        buffer.position(1).put(bytes).flip().position(1);
        Proposal decoded = ProposalCodec.decode(buffer);
        assertEquals(1, buffer.position());
        assertEquals(1_700_000_000_000L, decoded.wallMillis());
        assertEquals(listed.length, decoded.writes().size());
        for (int i = 0; i < listed.length; i++) {
            Command command = decoded.writes().get(i).command();
            assertEquals(listed[i].getClass(), command.getClass());
            assertEquals(condition(listed[i]), condition(command));
        }
        assertArrayEquals(bytes, ProposalCodec.encode(decoded));
    }

    private static List<Write> writes(Command... commands) {
        return Stream.of(commands).map(Write::new).toList();
    }

    private static Condition condition(Command command) {
        if (command instanceof Command.Put put) {
            return put.condition();
        } else if (command instanceof Command.Delete delete) {
            return delete.condition();
        }
        return Condition.ALWAYS;
    }

    private static void requireOutcome(String golden, Outcome... listed) {
        List<Outcome> outcomes = List.of(listed);
        assertEquals(golden, Rows.hex(OutcomeCodec.encode(outcomes)));
        assertEquals(outcomes, OutcomeCodec.decode(ByteBuffer.wrap(hex(golden))));
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }
}
