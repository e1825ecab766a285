package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;

import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A random log with every kind of command. Each entry is made for the state of a store, so that most are accepted. The generators are dealt
 * like cards: each comes up once before any comes again.
 */
final class MixedLog {
    /** Keys for more than two of the spans whose counts a store remembers. */
    static final int MANY_KEYS = 2_100;

    /** Only an empty store begins a migration. */
    static final Command DELETE_ALL =
            new Command.Transaction(List.of(), List.of(new Operation.DeleteRange(KeyRange.ALL, 0)), List.of());

    private final Random random;
    private final Store store;
    private final RandomCommands commands;
    private final RandomMigration migration;
    private final Deque<Supplier<Command>> deck = new ArrayDeque<>();
    private long index;
    private long term = 1;
    private long time = 1;

    /** @param store has applied all entries so far */
    MixedLog(Random random, Store store) {
        this.random = random;
        this.store = store;
        this.commands = new RandomCommands(random);
        this.migration = new RandomMigration(random, commands, this::accountChange);
    }

    static byte[] oneOfManyKeys(int number) {
        return key("many/" + (10_000 + number));
    }

    /** @param wanted commands that it prefers, for a log that has every kind soon */
    Entry next(Predicate<Command> wanted) {
        index += 1 + random.nextInt(9) / 8;
        term += random.nextInt(15) == 0 ? 1 : 0;
        time += random.nextInt(10) == 0 ? random.nextInt(9_000) : random.nextInt(300);
        long wallMillis = 1_000 + 10 * index + random.nextInt(400);
        commands.learn(store);
        commands.beginEntry(index, wallMillis);
        List<Write> writes = writes(wanted);
        boolean hasTime = random.nextBoolean() || writes.stream().anyMatch(write -> write.level() >= Level.EXPIRY);
        Proposal proposal = new Proposal(wallMillis, hasTime ? time : 0, writes);
        return new Entry(index, term, ByteBuffer.wrap(ProposalCodec.encode(proposal, store.level())));
    }

    private List<Write> writes(Predicate<Command> wanted) {
        if (store.migration() == null && store.keys() < MANY_KEYS && random.nextInt(40) == 0) {
            TokenVersion token = root();
            return IntStream.range(0, MANY_KEYS)
                    .mapToObj(i -> new Command.Put(oneOfManyKeys(i), new byte[1], "", Condition.ALWAYS))
                    .map(put -> new Write(put, token, null, null))
                    .toList();
        }
        Command first = draw();
        for (int tries = random.nextInt(3) * 10; tries > 0 && !wanted.test(first); tries--) {
            first = draw();
        }
        List<Write> writes = new ArrayList<>(List.of(bound(first)));
        for (int more = random.nextInt(4); more > 0 && writes.get(0).sharesEntry(); more--) {
            Write next = bound(commands.next());
            if (next.sharesEntry() && next.level() <= store.level()) {
                writes.add(next);
            }
        }
        return writes;
    }

    private Command draw() {
        boolean mayMigrate = store.migration() != null || (store.keys() == 0 && store.level() >= Level.MIGRATION);
        return mayMigrate && random.nextInt(4) > 0 ? migration.next(store) : deal();
    }

    private Command deal() {
        while (true) {
            if (deck.isEmpty()) {
                List<Supplier<Command>> cards = cards();
                Collections.shuffle(cards, random);
                deck.addAll(cards);
            }
            Command command = deck.remove().get();
            if (command.level() <= store.level()
                    || command instanceof Command.RaiseLevel
                    || command instanceof Command.TakeOver) {
                return command;
            }
        }
    }

    /** A new kind of command needs a generator here. */
    private List<Supplier<Command>> cards() {
        List<Supplier<Command>> cards = new ArrayList<>(List.of(
                () -> new Command.Put(anyKey(), commands.value(), "", commands.condition(), commands.lifetime()),
                () -> new Command.Delete(anyKey(), commands.condition()),
                commands::transaction,
                commands::largeTransaction,
                () -> DELETE_ALL,
                this::changeToken,
                commands::ofRequirement,
                commands::ofQuotas,
                () -> new Command.ChangeMembers(members()),
                () -> new Command.RaiseLevel(Math.min(Level.NEWEST, store.level() + 1 + random.nextInt(6))),
                () -> new Command.TakeOver(1 + random.nextInt(50), members()),
                () -> new Command.Check(random.nextBoolean())));
        for (int i = 0; i < 2; i++) {
            cards.addAll(List.of(
                    commands::ofLocks,
                    commands::ofLeases,
                    commands::ofLeases,
                    commands::ofTokens,
                    this::renewLock,
                    this::compact,
                    () -> new Command.ChangeAccounts(store.accounts().revision(), accountChange())));
        }
        return cards;
    }

    private byte[] anyKey() {
        return random.nextBoolean() ? commands.randomKey() : oneOfManyKeys(random.nextInt(MANY_KEYS));
    }

    private Command compact() {
        boolean isAutomatic = store.level() >= Level.AUTOMATIC_COMPACTION && random.nextBoolean();
        return new Command.Compact(Math.max(0, store.revision() + 1 - random.nextInt(4)), isAutomatic);
    }

    private Command renewLock() {
        HeldLock held = heldLock();
        boolean releases = store.level() >= Level.DELAYED_RELEASE && random.nextBoolean();
        return held == null
                ? commands.ofLocks()
                : new Command.RenewLock(held.key(), held.fencingToken(), releases ? 700 : 0, "", releases);
    }

    private Command changeToken() {
        return store.tokens().values().stream()
                .filter(token -> token.login() == null)
                .findFirst()
                .<Command>map(token -> new Command.ChangeToken(token.id(), List.of()))
                .orElseGet(commands::ofTokens);
    }

    private Membership members() {
        Member member = new Member("n" + random.nextInt(3), "instance", "raft", "http", random.nextInt(3) == 0);
        return new Membership(store.membership().index(), List.of(member), List.of("gone"));
    }

    private AccountChange accountChange() {
        String user = "u" + random.nextInt(2);
        String role = "r" + random.nextInt(2);
        return switch (random.nextInt(5)) {
            case 0 -> new AccountChange.Enable(!store.accounts().usersEnabled());
            case 1 ->
                new AccountChange.PutUser(user, user, new byte[] {1}, new Login(new byte[] {2}, 1, List.of(role)));
            case 2 -> new AccountChange.DeleteUser(user);
            case 3 ->
                new AccountChange.PutRole(
                        new Role(role, List.of(new Permission(Access.READ, true, commands.randomKey())), 0));
            default -> new AccountChange.DeleteRole(role);
        };
    }

    /** With or without a token, an idempotency key and a lock, as far as the cluster's level has them. */
    private Write bound(Command command) {
        IdempotencyKey key = new IdempotencyKey(key("once" + random.nextInt(60)), new byte[] {1});
        Write write = new Write(
                command, token(), random.nextInt(5) == 0 ? key : null, random.nextInt(3) == 0 ? heldLock() : null);
        return write.level() <= store.level() ? write : new Write(command);
    }

    /** Now and then one that was changed since. */
    private TokenVersion token() {
        if (random.nextInt(store.accounts().isOn() ? 8 : 2) == 0) {
            return null;
        } else if (store.tokens().isEmpty() || random.nextBoolean()) {
            return root();
        }
        Token token = List.copyOf(store.tokens().values())
                .get(random.nextInt(store.tokens().size()));
        return new TokenVersion(token.id(), token.version() - random.nextInt(6) / 5);
    }

    /** Null while no lock is held. */
    private HeldLock heldLock() {
        for (byte[] key : TestLog.KEYS) {
            KeyRecord record = store.read(key).record();
            if (record != null && record.holder() != null) {
                return new HeldLock(key, record.createRevision());
            }
        }
        return null;
    }

    /** What a node puts on a write that needs no stored token. Releases before users put nothing there. */
    private TokenVersion root() {
        return store.level() >= Level.USERS ? TokenVersion.ROOT : null;
    }
}
