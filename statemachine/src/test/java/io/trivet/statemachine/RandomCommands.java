package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.KEYS;
import static io.trivet.statemachine.TestLog.key;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Command.KeepWaiting.LockTicket;
import io.trivet.statemachine.command.Command.SetQuota;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.storage.LongValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Random commands on a few keys, leases, locks and tokens. It guesses what the store has, unless it is told. */
final class RandomCommands {
    private final Random random;
    private final List<Long> leases = new ArrayList<>(List.of(7L));

    /** The index of the entry that made each, or changed it last. */
    private final Map<String, Long> tokens = new HashMap<>();

    private long index;
    private long revisions;
    private boolean mayRequireTokens;
    private int level = Level.OLDEST;
    private long storeClock;

    RandomCommands(Random random) {
        this.random = random;
    }

    void beginEntry(long entryIndex, long wallMillis) {
        index = entryIndex;
        storeClock = level < Level.CLUSTER_TIME ? Math.max(storeClock, wallMillis) : wallMillis;
    }

    /** Replaces its guesses by what a store has. */
    void learn(Store store) {
        revisions = store.revision();
        level = store.level();
        store.view(view -> view.leases(0, 3)).forEach(lease -> leases.add(lease.id()));
    }

    int level() {
        return level;
    }

    boolean isRaised() {
        return level > Level.OLDEST;
    }

    Command raiseTo(int raised) {
        level = raised;
        return new Command.RaiseLevel(raised);
    }

    TokenVersion version(String token) {
        return new TokenVersion(token, tokens.getOrDefault(token, 1L));
    }

    /** A guess. */
    long lockToken() {
        return Math.max(1, revisions - random.nextInt(12));
    }

    Command ofRequirement() {
        mayRequireTokens = true;
        TokenRequirement[] all = TokenRequirement.values();
        return new Command.RequireTokens(all[random.nextInt(all.length)], random.nextBoolean());
    }

    /** Whether a write without a token may be refused. */
    boolean mayRequireTokens() {
        return mayRequireTokens;
    }

    Command ofTokens() {
        String token = "t" + random.nextInt(3);
        if (random.nextInt(4) == 0) {
            return new Command.DeleteToken(token);
        } else if (level >= Level.WALL_DEADLINES && random.nextInt(3) == 0) {
            return new Command.StoreWallDeadlines(
                    List.of(new Command.StoreWallDeadlines.TokenDeadline(token, storeClock)));
        }
        Access access = level >= Level.BACKUP_PERMISSION && random.nextBoolean() ? Access.BACKUP : Access.READ;
        List<Permission> allow = List.of(new Permission(access, random.nextBoolean(), randomKey()));
        tokens.put(token, index);
        return random.nextInt(3) == 0
                ? new Command.ChangeToken(token, allow)
                : new Command.CreateToken(
                        token,
                        index % 3 == 0 ? "" : "team " + index,
                        new byte[] {1},
                        allow,
                        random.nextInt(2) * 9_000L,
                        "9s");
    }

    /** Nested prefixes, with limits that the usual values reach. */
    Command ofQuotas() {
        byte[] key = KEYS.get(random.nextInt(random.nextBoolean() ? 3 : KEYS.size()));
        byte[] prefix = Arrays.copyOf(key, Math.min(key.length, (random.nextInt(8) + 3) / 4));
        long maxBytes =
                random.nextInt(4) == 0 ? SetQuota.UNLIMITED : random.nextInt(random.nextBoolean() ? 200 : 6_000);
        long maxKeys = random.nextBoolean() ? SetQuota.UNLIMITED : random.nextInt(8);
        return random.nextInt(4) == 0 ? SetQuota.removal(prefix) : new SetQuota(prefix, maxBytes, maxKeys);
    }

    /** Mostly a put. */
    Command next() {
        byte[] key = KEYS.get(random.nextInt(KEYS.size()));
        int kind = random.nextInt(100);
        if (kind < 3) {
            boolean isAutomatic = level >= Level.AUTOMATIC_COMPACTION && random.nextInt(5) > 0;
            return new Command.Compact(random.nextLong(revisions + 5), isAutomatic);
        }
        if (kind == 3 && random.nextInt(5) == 0) {
            return raiseTo(Math.max(Level.TRANSACTIONS, level + random.nextInt(Level.NEWEST - level + 1)));
        }
        revisions += random.nextInt(3) == 0 ? 0 : 1;
        if (kind == 55 && level >= Level.TOKEN_REQUIREMENT) {
            return ofRequirement();
        } else if (kind >= 50 && kind < 55 && level >= Level.QUOTAS) {
            return ofQuotas();
        } else if ((kind == 89 || (kind == 49 && level >= Level.STAMPS)) && isRaised()) {
            return ofTokens();
        } else if (kind >= 90 && isRaised()) {
            return transaction();
        } else if (kind >= 56 && kind < 62 && level >= Level.LARGE_DELETIONS) {
            return largeTransaction();
        } else if (kind >= 80 && isRaised()) {
            return ofLeases();
        } else if (kind >= 62 && isRaised()) {
            return ofLocks();
        }
        if (kind < 25) {
            return new Command.Delete(key, condition());
        }
        byte[] value = value();
        String type = random.nextBoolean() ? "" : "text/plain; charset=\u00fctf";
        return new Command.Put(key, value, type, condition(), lifetime());
    }

    /** Mostly short; some are long, or at the border between the two. */
    byte[] value() {
        int kind = random.nextInt(20);
        byte[] value = new byte[kind == 0 ? 5_000 : kind < 4 ? LongValues.MIN_BYTES - 2 + kind : random.nextInt(60)];
        random.nextBytes(value);
        return value;
    }

    Lifetime lifetime() {
        int kind = isRaised() ? random.nextInt(8) : 9;
        return switch (kind) {
            case 0, 1 -> new Lifetime.Ttl(1 + random.nextInt(9_000));
            case 2 -> new Lifetime.OfLease(lease());
            case 3 -> Lifetime.KEPT;
            default -> Lifetime.FOREVER;
        };
    }

    /** Of few locks, with few tickets. */
    Command ofLocks() {
        byte[] key = KEYS.get(random.nextInt(3));
        byte[] ticket = {(byte) random.nextInt(5)};
        int kind = random.nextInt(11);
        if (kind == 10) {
            return joinEtcdQueue(random.nextBoolean() ? key : ModelLocks.queueKey(key, lease()));
        } else if (kind < 6) {
            long ttl = 1L + random.nextInt(9_000);
            boolean leased = random.nextInt(4) == 0;
            LockRequest request = new LockRequest(
                    ticket,
                    value(),
                    "",
                    leased ? new Lifetime.OfLease(lease()) : new Lifetime.Ttl(ttl),
                    leased ? "" : ttl + " ms");
            return new Command.Lock(key, request, random.nextInt(4) > 0);
        } else if (kind < 8) {
            return new Command.KeepWaiting(List.of(new LockTicket(key, ticket), new LockTicket(key, new byte[] {1})));
        }
        boolean same = random.nextBoolean();
        boolean releases = !same && level >= Level.DELAYED_RELEASE && random.nextBoolean();
        return new Command.RenewLock(key, lockToken(), same ? 0 : 700, same ? "" : "0.7 s", releases);
    }

    private Command joinEtcdQueue(byte[] name) {
        long lease = lease();
        return new Command.Put(
                ModelLocks.queueKey(name, lease), value(), "", Condition.ALWAYS, new Lifetime.OfLease(lease));
    }

    /** Mostly one of the latest, which may have ended. */
    private long lease() {
        return leases.get(leases.size() - 1 - random.nextInt(Math.min(4, leases.size())));
    }

    Command ofLeases() {
        int kind = random.nextInt(8);
        if (kind == 0) {
            long last = leases.get(leases.size() - 1);
            long next = Math.max(last + 1, storeClock << 10); // what the store chooses, mostly
            long chosen = random.nextInt(3) == 0 ? next + random.nextInt(3) - 1 : 0;
            leases.add(chosen == 0 ? next : chosen);
            return new Command.GrantLease(chosen, 1 + random.nextInt(9_000), "some time");
        } else if (kind < 3) {
            return new Command.RenewLease(lease());
        } else if (kind == 3) {
            return new Command.RevokeLease(lease());
        }
        List<byte[]> some = new ArrayList<>(KEYS.subList(random.nextInt(KEYS.size()), KEYS.size()));
        return new Command.Expire(some, new ArrayList<>(leases.subList(Math.max(0, leases.size() - 5), leases.size())));
    }

    Command transaction() {
        List<Comparison> compare = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            compare.add(comparison());
        }
        Command.Transaction transaction = new Command.Transaction(compare, operations(), operations());
        return random.nextInt(4) == 0 ? transaction.inProtobuf() : transaction;
    }

    /** A transaction that is large if the level allows that: some ranges are deleted among other operations. */
    Command largeTransaction() {
        List<Operation> then = new ArrayList<>(operations());
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            KeyRange range = new KeyRange(randomKey(), random.nextInt(3) == 0 ? null : randomKey());
            then.add(random.nextInt(then.size() + 1), new Operation.DeleteRange(range, 0, random.nextInt(4) == 0));
        }
        Command.Transaction transaction = new Command.Transaction(List.of(), then, List.of());
        return level < Level.LARGE_DELETIONS ? transaction : transaction.large(Long.MAX_VALUE);
    }

    private Comparison comparison() {
        byte[] key = randomKey();
        int kind = random.nextInt(8);
        Comparison.Relation relation = any(random, Comparison.Relation.values());
        KeyRange range = random.nextInt(4) == 0
                ? new KeyRange(key, random.nextInt(4) == 0 ? null : randomKey())
                : KeyRange.ofKey(key);
        if (kind == 0) {
            return new Comparison.ValueIs(range, relation, new byte[random.nextInt(2)]);
        } else if (kind == 1) {
            return new Comparison.Exists(key, random.nextBoolean());
        } else if (kind < 4 && level >= Level.COUNT_COMPARISON) {
            return new Comparison.CountIs(kind == 2 ? range : KeyRange.ofPrefix(key), relation, random.nextInt(4));
        }
        Comparison.Field field = any(random, Comparison.Field.values());
        return new Comparison.NumberIs(
                range, field, relation, random.nextInt(4) == 0 ? 0 : random.nextLong(revisions + 1));
    }

    private List<Operation> operations() {
        boolean ranges = random.nextBoolean();
        List<Operation> operations = new ArrayList<>();
        for (int i = random.nextInt(7); i > 0; i--) {
            operations.add(
                    random.nextInt(12) == 0
                            ? new Operation.Nested((Command.Transaction) transaction())
                            : operation(random.nextInt(ranges ? 14 : 8)));
        }
        return operations;
    }

    private Operation operation(int kind) {
        byte[] key = randomKey();
        if (kind < 3) {
            return new Operation.Put(key, value(), "", lifetime(), options());
        } else if (kind == 3) {
            return new Operation.Append(key("q/"), key("job"), "text/plain", lifetime());
        } else if (kind == 4) {
            return new Operation.Add(key("counter"), random.nextInt(100) - 30, lifetime());
        } else if (kind == 5) {
            return random.nextInt(8) == 0 ? new Operation.Add(key, 1, Lifetime.FOREVER) : new Operation.Get(key);
        } else if (kind < 8) {
            return new Operation.Delete(random.nextInt(8) == 0 ? key("counter") : key, random.nextInt(4) == 0);
        }
        KeyRange range = random.nextInt(3) == 0
                ? KeyRange.ofPrefix(key("q/"))
                : new KeyRange(key, random.nextBoolean() ? null : randomKey());
        if (kind < 10) {
            return new Operation.DeleteRange(range, random.nextInt(3), random.nextInt(4) == 0);
        } else if (kind < 12) {
            boolean isPast = random.nextInt(4) == 0;
            long revision = isPast ? Math.max(1, revisions - random.nextInt(20)) : 0;
            return new Operation.Select(range, revision, filter(random, revisions));
        }
        return new Operation.ListRange(range, 1 + random.nextInt(5), random.nextBoolean(), random.nextBoolean());
    }

    private Set<Option> options() {
        Set<Option> options = EnumSet.noneOf(Option.class);
        for (Option option : Option.values()) {
            if (random.nextInt(8) == 0) {
                options.add(option);
            }
        }
        return options;
    }

    static RangeFilter filter(Random random, long revisions) {
        return new RangeFilter(
                random.nextInt(5),
                any(random, RangeFilter.Order.values()),
                any(random, RangeFilter.Target.values()),
                random.nextInt(4) == 0 ? random.nextLong(revisions + 1) : 0,
                random.nextInt(4) == 0 ? random.nextLong(revisions + 1) : 0,
                random.nextInt(4) == 0 ? random.nextLong(revisions + 1) : 0,
                random.nextInt(4) == 0 ? random.nextLong(revisions + 1) : 0,
                random.nextInt(4) == 0,
                random.nextInt(8) == 0);
    }

    byte[] randomKey() {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    Condition condition() {
        int kind = random.nextInt(20);
        if (kind == 0) {
            return new Condition.Exists();
        } else if (kind == 1) {
            return new Condition.Absent();
        } else if (kind == 2) {
            return new Condition.RevisionIn(recentRevisions());
        } else if (kind == 3) {
            return new Condition.RevisionNotIn(recentRevisions());
        }
        return Condition.ALWAYS;
    }

    private Set<Long> recentRevisions() {
        Set<Long> recent = new java.util.HashSet<>();
        for (int i = random.nextInt(15); i >= 0; i--) {
            recent.add(Math.max(0, revisions - random.nextInt(20)));
        }
        return recent;
    }

    private static <T> T any(Random random, T[] values) {
        return values[random.nextInt(values.length)];
    }
}
