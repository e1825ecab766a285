package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.RecordCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the outcomes that nodes send each other: a format version, then each outcome's kind and fields.
 * Golden-bytes tests pin the format. Stateless.
 */
@SuppressWarnings("EnumOrdinal") // reasons are encoded by ordinal
public final class OutcomeCodec {
    static final int VERSION = 1;

    private static final String WHAT = "outcome";
    private static final int EXPECTED_BYTES = 17;
    private static final int SHORT_BYTES = 32 << 10;

    private static final int WRITTEN = 1;
    private static final int DELETED = 2;
    private static final int REFUSED = 3;
    private static final int COMPACTED = 4;
    private static final int MEMBERS_CHANGED = 5;
    private static final int LEVEL_RAISED = 6;
    private static final int TRANSACTED = 7;
    private static final int REJECTED = 8;
    private static final int REPLAYED = 9;
    private static final int KEY_REUSED = 10;
    private static final int LEASED = 11;
    private static final int RECORDS_DELETED = 12;
    private static final int LOCKED = 13;
    private static final int HELD = 14;
    private static final int WAITING = 15;
    private static final int TOKEN_WRITTEN = 16;
    private static final int CHECKED = 17;
    private static final int MIGRATED = 18;
    private static final int EVICTED = 19;
    private static final int QUOTA_WRITTEN = 20;
    private static final int OVER_QUOTA = 21;

    /** This outcome never comes from a log entry. The kinds of those that do count up from 1. */
    private static final int OUT_OF_SPACE = 255;

    private OutcomeCodec() {}

    /**
     * Encodes outcomes.
     *
     * @param outcomes at least one
     * @return the bytes, which belong to the caller
     */
    public static byte[] encode(List<Outcome> outcomes) {
        return Objects.requireNonNull(encode(outcomes, Long.MAX_VALUE));
    }

    /** Encodes outcomes, but returns null if a large one follows others that already exceed {@code maxBytes}. */
    public static byte @Nullable [] encode(List<Outcome> outcomes, long maxBytes) {
        ByteWriter out = new ByteWriter(1 + EXPECTED_BYTES * outcomes.size()).unsignedByte(VERSION);
        for (Outcome outcome : outcomes) {
            int before = out.size();
            encode(outcome, out);
            if (before > maxBytes && out.size() - before > SHORT_BYTES) {
                return null;
            }
        }
        return out.toBytes();
    }

    private static void encode(Outcome outcome, ByteWriter out) {
        switch (outcome) {
            case Outcome.Written written ->
                out.unsignedByte(WRITTEN).number(written.revision()).bool(written.created());
            case Outcome.Deleted deleted ->
                out.unsignedByte(DELETED).number(deleted.revision()).bool(deleted.existed());
            case Outcome.ConditionFailed refused ->
                out.unsignedByte(REFUSED).number(refused.revision()).number(refused.modRevision());
            case Outcome.Compacted compacted ->
                out.unsignedByte(COMPACTED).number(compacted.revision()).number(compacted.compactedRevision());
            case Outcome.MembersChanged members ->
                out.unsignedByte(MEMBERS_CHANGED).number(members.revision()).bool(members.changed());
            case Outcome.Transacted transacted -> {
                out.unsignedByte(TRANSACTED).number(transacted.revision()).bool(transacted.succeeded());
                out.list(transacted.results(), OperationResult::write);
            }
            case Outcome.NotPossible rejected ->
                out.unsignedByte(REJECTED)
                        .number(rejected.revision())
                        .unsignedByte(rejected.reason().ordinal())
                        .count(rejected.operation());
            case Outcome.Replayed replayed ->
                encode(replayed.before(), out.unsignedByte(REPLAYED).number(replayed.revision()));
            case Outcome.Evicted evicted ->
                out.unsignedByte(EVICTED).number(evicted.revision()).bool(evicted.succeeded());
            case Outcome.KeyReused reused -> out.unsignedByte(KEY_REUSED).number(reused.revision());
            case Outcome.LevelRaised raised ->
                out.unsignedByte(LEVEL_RAISED).number(raised.revision()).unsignedByte(raised.level());
            case Outcome.Leased leased -> {
                out.unsignedByte(LEASED)
                        .number(leased.revision())
                        .number(leased.lease())
                        .text(leased.ttl());
                leased.expiry().write(out);
            }
            case Outcome.RecordsDeleted deleted ->
                out.unsignedByte(RECORDS_DELETED).number(deleted.revision()).number(deleted.records());
            case Outcome.Locked locked ->
                out.unsignedByte(LOCKED)
                        .number(locked.revision())
                        .number(locked.fencingToken())
                        .text(locked.ttl());
            case Outcome.LockHeld held ->
                out.unsignedByte(HELD).number(held.revision()).part(row -> RecordCodec.write(held.record(), row));
            case Outcome.LockQueued waiting -> out.unsignedByte(WAITING).number(waiting.revision());
            case Outcome.TokenWritten written -> out.unsignedByte(TOKEN_WRITTEN).number(written.revision());
            case Outcome.Checked checked ->
                out.unsignedByte(CHECKED).number(checked.revision()).number(checked.index());
            case Outcome.Migrated migrated -> out.unsignedByte(MIGRATED).number(migrated.revision());
            case Outcome.QuotaWritten(long revision, Quota quota) ->
                quota.write(out.unsignedByte(QUOTA_WRITTEN).number(revision).bytes(quota.prefix()));
            case Outcome.OverQuota(long revision, Quota quota) ->
                quota.write(out.unsignedByte(OVER_QUOTA).number(revision).bytes(quota.prefix()));
            case Outcome.OutOfSpace refusal ->
                out.unsignedByte(OUT_OF_SPACE).number(refusal.revision()).text(refusal.shortage());
        }
    }

    /**
     * Decodes the remaining bytes of a buffer, without changing its position or byte order.
     *
     * @throws StoreException when the bytes are of a newer format, malformed, or have trailing data
     */
    public static List<Outcome> decode(ByteBuffer data) {
        ByteReader in = new ByteReader(data, WHAT);
        in.version(VERSION);
        List<Outcome> outcomes = new ArrayList<>();
        do {
            outcomes.add(outcome(in));
        } while (in.hasMore());
        return outcomes;
    }

    private static Outcome outcome(ByteReader in) {
        int kind = in.unsignedByte();
        return switch (kind) {
            case WRITTEN -> new Outcome.Written(in.counter(), in.bool());
            case DELETED -> new Outcome.Deleted(in.counter(), in.bool());
            case REFUSED -> new Outcome.ConditionFailed(in.counter(), in.counter());
            case COMPACTED -> new Outcome.Compacted(in.counter(), in.counter());
            case MEMBERS_CHANGED -> new Outcome.MembersChanged(in.counter(), in.bool());
            case TRANSACTED ->
                new Outcome.Transacted(
                        in.counter(), in.bool(), in.list(OperationResult.MIN_BYTES, OperationResult::read));
            case REJECTED -> new Outcome.NotPossible(in.counter(), in.constant(Outcome.Reason.values()), in.size());
            case REPLAYED -> {
                long revision = in.counter();
                Outcome before = outcome(in);
                in.check(!(before instanceof Outcome.Replayed), "a replay of a replay");
                yield new Outcome.Replayed(revision, before);
            }
            case EVICTED -> new Outcome.Evicted(in.counter(), in.bool());
            case KEY_REUSED -> new Outcome.KeyReused(in.counter());
            case LEVEL_RAISED -> new Outcome.LevelRaised(in.counter(), in.unsignedByte());
            case LEASED -> new Outcome.Leased(in.counter(), in.counter(), in.text(), ExpiryTime.read(in));
            case RECORDS_DELETED -> new Outcome.RecordsDeleted(in.counter(), in.counter());
            case LOCKED -> new Outcome.Locked(in.counter(), in.counter(), in.text());
            case HELD -> new Outcome.LockHeld(in.counter(), RecordCodec.decode(in.part()));
            case WAITING -> new Outcome.LockQueued(in.counter());
            case TOKEN_WRITTEN -> new Outcome.TokenWritten(in.counter());
            case CHECKED -> new Outcome.Checked(in.counter(), in.counter());
            case MIGRATED -> new Outcome.Migrated(in.counter());
            case QUOTA_WRITTEN -> new Outcome.QuotaWritten(in.counter(), Quota.read(in.bytes(), in));
            case OVER_QUOTA -> new Outcome.OverQuota(in.counter(), Quota.read(in.bytes(), in));
            case OUT_OF_SPACE -> new Outcome.OutOfSpace(in.counter(), in.text());
            default -> throw in.malformed("an outcome of kind " + kind);
        };
    }
}
