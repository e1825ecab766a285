package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/** A made-up Raft log; the same seed gives the same log. */
public final class TestLog {
    /** Keys that are beginnings of each other and hold the bytes that the row keys give a meaning to. */
    static final List<byte[]> KEYS = List.of(
            new byte[] {0},
            new byte[] {0, 0},
            new byte[] {0, 1},
            new byte[] {0, (byte) 0xFF},
            new byte[] {0, (byte) 0xFF, 0, 0},
            new byte[] {(byte) 0xFF},
            new byte[] {(byte) 0xFF, (byte) 0xFF},
            key("a"),
            key("a\0"),
            key("a\0\u0001"),
            key("ab"),
            key("b".repeat(300)));

    /** After so many entries the level is the newest, so each long log has older rows beside today's. */
    private static final int LATEST_RAISE = 250;

    public final List<Entry> entries = new ArrayList<>();
    private final Random random;
    private final RandomCommands commands;
    private final int latestRaise;
    private long index;
    private long term = 1;
    private long time = 1;

    private TestLog(long seed, int latestRaise) {
        this.latestRaise = latestRaise;
        random = new Random(seed);
        commands = new RandomCommands(random);
    }

    public static TestLog of(long seed, int size) {
        return of(seed, size, LATEST_RAISE);
    }

    /** @param latestRaise the number of entries after which the level is the newest */
    static TestLog of(long seed, int size, int latestRaise) {
        TestLog log = new TestLog(seed, latestRaise);
        for (int i = 0; i < size; i++) {
            log.add();
        }
        return log;
    }

    /** The seed of a random test: {@code -Dtrivet.seed=N} replays one. */
    static long seed() {
        Long replayed = Long.getLong("trivet.seed");
        return replayed != null ? replayed : ThreadLocalRandom.current().nextLong(1_000_000_000);
    }

    public static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static Entry entry(long index, Command command) {
        return entry(index, new Write(command));
    }

    /** An entry that applies after any log, which may have left the store requiring tokens. */
    static Entry entryOfRoot(long index, Command command) {
        return entry(index, new Write(command, TokenVersion.ROOT, null, null));
    }

    static Entry entry(long index, Write write) {
        return new Entry(index, 1, ByteBuffer.wrap(ProposalCodec.encode(new Proposal(1_000 + index, List.of(write)))));
    }

    public static Command.Put put(String key, String value) {
        return new Command.Put(key(key), key(value), "text/plain", Condition.ALWAYS);
    }

    /** Applies entries; returns the outcomes of all their commands. */
    static List<Outcome> apply(Store store, List<Entry> entries) {
        return store.apply(entries).stream().flatMap(List::stream).toList();
    }

    /** The entries behind an index. */
    List<Entry> after(long applied) {
        return entries.stream().filter(entry -> entry.index() > applied).toList();
    }

    private void add() {
        boolean otherEntriesCameBetween = random.nextInt(10) == 0;
        index += otherEntriesCameBetween ? 1 + random.nextInt(3) : 1;
        term += random.nextInt(50) == 0 ? 1 : 0;
        long clock = Math.max(0, 1_000 + 10 * index + random.nextInt(400) - 200);
        commands.beginEntry(index, clock);
        time += random.nextInt(20) == 0 ? random.nextInt(9_000) : random.nextInt(300);
        int before = commands.level();
        List<Write> writes = writes();
        long told = writes.get(0).command() instanceof Command.Compact ? 0 : time;
        boolean isStalled = told > 0 && before >= Level.STALL_GRACE && random.nextInt(20) == 0;
        long stalledSince = isStalled ? Math.max(1, time - 2_501 - random.nextInt(9_000)) : 0;
        byte[] data = ProposalCodec.encode(new Proposal(clock, told, stalledSince, writes), before);
        entries.add(new Entry(index, term, ByteBuffer.wrap(data)));
    }

    /** Mostly one, as every second entry has; what cannot share an entry is alone. */
    private List<Write> writes() {
        if (entries.size() == latestRaise) {
            return List.of(new Write(commands.raiseTo(Level.NEWEST)));
        }
        Write first = write();
        List<Write> writes = new ArrayList<>(List.of(first));
        for (int more = random.nextBoolean() ? 0 : random.nextInt(12); first.sharesEntry() && more > 0; more--) {
            int level = commands.level();
            Write next = write();
            if (next.sharesEntry()) {
                writes.add(next);
            } else {
                commands.raiseTo(level); // it may have been a raise, which later commands must not rely on
            }
        }
        return writes;
    }

    /** Some are bound to a token, an idempotency key or a lock, or to several of them. */
    private Write write() {
        Command command = commands.next();
        if (!commands.isRaised() || command instanceof Command.RaiseLevel) {
            return new Write(command);
        }
        String token = "t" + random.nextInt(3);
        TokenVersion usual = commands.mayRequireTokens() && random.nextInt(8) > 0 ? TokenVersion.ROOT : null;
        if (command instanceof Command.Compact) {
            return new Write(command, random.nextInt(3) == 0 ? commands.version(token) : usual, null, null);
        }
        return new Write(
                command,
                random.nextInt(15) == 0 ? commands.version(token) : usual,
                random.nextInt(10) == 0 ? idempotencyKey() : null,
                random.nextInt(50) == 0 ? new HeldLock(KEYS.get(random.nextInt(3)), commands.lockToken()) : null);
    }

    /** From level 11 on, a few tokens share most names for a few requests. */
    private IdempotencyKey idempotencyKey() {
        if (commands.level() < Level.SHARED_KEYS || random.nextInt(4) == 0) {
            return new IdempotencyKey(key("once" + random.nextInt(100)), new byte[] {(byte) (random.nextInt(9) / 8)});
        }
        byte[] name = key("shared" + (index / 40 + random.nextInt(2)));
        int request = random.nextInt(4);
        int token = random.nextInt(4);
        byte[] both = digest(4 * request + token);
        return random.nextInt(8) == 0
                ? new IdempotencyKey(name, both)
                : IdempotencyKey.ofToken(name, both, digest(request), digest(token));
    }

    private static byte[] digest(int number) {
        return ByteBuffer.allocate(32).putInt(number).array();
    }
}
