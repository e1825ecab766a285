package io.trivet.statemachine.command;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes and decodes log entries: a format version, the clock, the writes. Whatever one build writes, every later
 * build reads; golden-bytes tests pin it. Equal proposals have equal bytes. Stateless.
 */
public final class ProposalCodec {
    /** The version of entries that report a stall, from {@link Level#STALL_GRACE} on. */
    private static final int STALLED = 7;

    /**
     * The version of all other entries in a cluster of level 5 or higher, and of entries with a command that needs such
     * a level.
     */
    private static final int CLUSTER_TIME = 6;

    /** The newest version: older builds ask to be upgraded. */
    static final int VERSION = STALLED;

    /** The version of entries with a command that needs level 4. */
    private static final int TOKENS = 5;

    /** The version of entries with a command that needs level 3. From it on they have the cluster's time. */
    private static final int TIMED = 4;

    /** The version of entries with a command that needs level 2. */
    private static final int TRANSACTIONS = 3;

    /** The version for a single command, which has no count. */
    private static final int SINGLE = 1;

    private static final int SEVERAL = 2;

    private static final String WHAT = "log entry";
    private static final int MIN_BYTES = 2;

    // A write's preconditions have kinds in the same number space as the commands.
    private static final int IDEMPOTENCY_KEY = 7;
    private static final int HELD_LOCK = 13;
    private static final int TOKEN = 20;

    private ProposalCodec() {}

    /**
     * Encodes a proposal in the oldest format that can hold it, which every member that may receive it can read. These
     * bytes never change, whatever formats come later: the digests of {@link IdempotencyKey} are computed over them,
     * and must survive an upgrade.
     */
    public static byte[] encode(Proposal proposal) {
        return encode(proposal, Level.OLDEST);
    }

    /**
     * Encodes a proposal as an entry of the log.
     *
     * @param level the cluster's level
     * @return the bytes, which belong to the caller
     * @throws IllegalArgumentException when a key is empty, a clock or a compaction's revision is negative, a level to
     *     raise to is invalid, there is no command, or one that does not share an entry is not alone
     */
    public static byte[] encode(Proposal proposal, int level) {
        List<Write> writes = proposal.writes();
        if (!isAllowed(writes)) {
            throw new IllegalArgumentException("no commands, or such that cannot share an entry");
        }
        ByteWriter out = new ByteWriter((writes.size() + 1) * Write.FIXED_BYTES); // values need no room
        int version = version(proposal, level);
        out.unsignedByte(version).counter(proposal.wallMillis());
        if (version >= TIMED) {
            out.counter(proposal.clusterMillis());
        }
        if (version >= STALLED) {
            out.counter(proposal.stalledSince());
        }
        if (version != SINGLE) {
            out.count(writes.size());
        }
        writes.forEach(write -> encode(write, out));
        return out.toBytes();
    }

    private static int version(Proposal proposal, int level) {
        if (proposal.stalledSince() != 0) {
            return STALLED;
        }
        return level >= Level.CLUSTER_TIME ? CLUSTER_TIME : version(proposal.writes());
    }

    /** The oldest format version that can hold the writes. */
    private static int version(List<Write> writes) {
        int level = Level.OLDEST;
        for (Write write : writes) {
            level = Math.max(level, write.level());
        }
        return switch (level) {
            case Level.OLDEST -> writes.size() == 1 ? SINGLE : SEVERAL;
            case Level.TRANSACTIONS -> TRANSACTIONS;
            case Level.EXPIRY -> TIMED;
            case Level.TOKENS -> TOKENS;
            default -> CLUSTER_TIME;
        };
    }

    private static boolean isAllowed(List<Write> writes) {
        return writes.size() == 1 || (!writes.isEmpty() && writes.stream().allMatch(Write::sharesEntry));
    }

    /** Writes the preconditions before the command, each with its own kind, and always in this order. */
    private static void encode(Write write, ByteWriter out) {
        TokenVersion token = write.token();
        if (token != null) {
            token.write(out.unsignedByte(TOKEN));
        }
        IdempotencyKey key = write.idempotencyKey();
        if (key != null) {
            out.unsignedByte(IDEMPOTENCY_KEY).key(key.value()).bytes(key.digest());
        }
        HeldLock lock = write.lock();
        if (lock != null) {
            out.unsignedByte(HELD_LOCK).key(lock.key()).counter(lock.fencingToken());
        }
        write.command().write(out);
    }

    /**
     * Decodes the remaining bytes of a buffer, without changing its position or byte order.
     *
     * @return a proposal whose arrays are copies
     * @throws StoreException when the bytes are of a newer format, malformed, or have trailing data
     */
    public static Proposal decode(ByteBuffer data) {
        ByteReader in = new ByteReader(data, WHAT);
        int version = in.version(VERSION);
        long wallMillis = in.counter();
        long clusterMillis = version >= TIMED ? in.counter() : 0;
        long stalledSince = version >= STALLED ? in.counter() : 0;
        List<Write> writes = version == SINGLE ? List.of(write(in)) : in.list(MIN_BYTES, ProposalCodec::write);
        in.check(
                isAllowed(writes) && (version >= CLUSTER_TIME || version == version(writes)),
                "commands that do not belong into such an entry");
        in.end();
        return new Proposal(wallMillis, clusterMillis, stalledSince, writes);
    }

    /** The {@link Proposal#wallMillis} of an entry, without decoding its writes. Fails as {@link #decode}. */
    public static long wallMillis(ByteBuffer data) {
        ByteReader in = new ByteReader(data, WHAT);
        in.version(VERSION);
        return in.counter();
    }

    private static Write write(ByteReader in) {
        int kind = in.unsignedByte();
        TokenVersion token = null;
        if (kind == TOKEN) {
            token = TokenVersion.read(in);
            kind = in.unsignedByte();
        }
        IdempotencyKey key = null;
        if (kind == IDEMPOTENCY_KEY) {
            key = new IdempotencyKey(in.key(), in.bytes());
            kind = in.unsignedByte();
        }
        HeldLock lock = null;
        if (kind == HELD_LOCK) {
            lock = new HeldLock(in.key(), in.counter());
            kind = in.unsignedByte();
        }
        return new Write(command(kind, in), token, key, lock);
    }

    private static Command command(int kind, ByteReader in) {
        return switch (kind) {
            case Command.Put.KIND -> Command.Put.read(in);
            case Command.Put.KIND_WITH_LIFETIME -> Command.Put.readWithLifetime(in);
            case Command.Delete.KIND -> Command.Delete.read(in);
            case Command.Transaction.KIND -> Command.Transaction.read(in);
            case Command.Transaction.KIND_FOR_PROTOBUF ->
                Command.Transaction.read(in).inProtobuf();
            case Command.Transaction.KIND_LARGE -> Command.Transaction.readLarge(in);
            case Command.Lock.KIND -> Command.Lock.read(in);
            case Command.KeepWaiting.KIND -> Command.KeepWaiting.read(in);
            case Command.RenewLock.KIND -> Command.RenewLock.read(in, false);
            case Command.RenewLock.KIND_RELEASING -> Command.RenewLock.read(in, true);
            case Command.GrantLease.KIND -> new Command.GrantLease(in.counter(), in.text());
            case Command.GrantLease.KIND_WITH_ID -> Command.GrantLease.readWithId(in);
            case Command.RenewLease.KIND -> new Command.RenewLease(in.counter());
            case Command.RevokeLease.KIND -> new Command.RevokeLease(in.counter());
            case Command.Expire.KIND -> Command.Expire.read(in);
            case Command.CreateToken.KIND -> Command.CreateToken.read(in);
            case Command.ChangeToken.KIND ->
                new Command.ChangeToken(in.text(), in.list(Permission.MIN_BYTES, Permission::read));
            case Command.DeleteToken.KIND -> new Command.DeleteToken(in.text());
            case Command.StoreWallDeadlines.KIND -> Command.StoreWallDeadlines.read(in);
            case Command.RequireTokens.KIND -> new Command.RequireTokens(TokenRequirement.read(in), in.bool());
            case Command.SetQuota.KIND -> new Command.SetQuota(in.bytes(), in.counter(), in.counter());
            case Command.ChangeAccounts.KIND -> new Command.ChangeAccounts(in.counter(), AccountChange.read(in));
            case Command.Compact.KIND -> new Command.Compact(in.counter());
            case Command.Compact.KIND_AUTOMATIC -> new Command.Compact(in.counter(), true);
            case Command.ChangeMembers.KIND -> new Command.ChangeMembers(Membership.read(in, false));
            case Command.ChangeMembers.KIND_WITH_OBSERVERS -> new Command.ChangeMembers(Membership.read(in, true));
            case Command.RaiseLevel.KIND -> Command.RaiseLevel.read(in);
            case Command.TakeOver.KIND -> new Command.TakeOver(in.counter(), Membership.decode(in.bytes()));
            case Command.Check.KIND -> new Command.Check(in.bool());
            case Command.Migrate.KIND -> new Command.Migrate(in.number(), MigrationStep.read(in));
            default -> throw in.malformed("a command of kind " + kind);
        };
    }
}
