package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Command.KeepWaiting.LockTicket;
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
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands of {@link ScriptTest}. Words stand for keys and values; {@code ''} is an empty one.
 *
 * <pre>
 * put K V [L] [if absent | if exists | if R…]     delete K [if …]     compact R     level [N]     audit
 * at T [term N]                               the cluster's time from now on, and the leader's term
 * grant TTL [id N]     renew lease N     end lease N     expire
 *                                             leases are numbered from 1; the last ends what is over, as a leader does
 * lock K WHO L [wait]                         asks for a lock, or says that it is still wanted; the value is WHO
 * waits K WHO     extend K R [TTL]     release K R AFTER     while K R put …
 *                                             R is the token; the last is any command, applied while the lock is held
 * once ID put …                               any command, once
 * token ID [ttl N] read|write prefix|key NAME …     change ID read|write prefix|key NAME …     revoke ID     tokens
 * accounts                                    users, roles, and whether authentication is on
 * account REV auth on|off | role NAME read|write … | drop-role NAME | user ID ROLE … | drop-user ID
 *                                             a change that was decided when the accounts had revision REV
 * by ID VERSION put …                         any command, by a token that has this version; by, once and while go together in this order
 * changes R                                   what that revision changed, in the order in which watches tell it
 * get K [at R]                                list [prefix P] [start A] [end B] [at R] [delimiter D] [reverse] [limit N] [keys] [count]
 * txn                                         and a line for each comparison and operation:
 *   if K exists | if K absent | if K = V | if K mod|create|version =|!=|&lt;|&lt;=|&gt;|&gt;= N
 *   then OP    else OP                        put K V [L], append P V [L], add K N [L], delete K, delete-range A B [N], get K, list A B
 * </pre>
 *
 * L is a lifetime: {@code ttl N}, {@code lease N} or {@code keep}.
 */
final class Script {
    private static final List<String> RELATIONS = List.of("=", "!=", "<", "<=", ">", ">=");

    private final Store store;
    private final List<Long> leases = new ArrayList<>();
    private long index;
    private long time;
    private long term = 1;

    Script(Store store) {
        this.store = store;
    }

    String run(List<String> lines) {
        Words words = new Words(lines.get(0));
        return switch (words.peek()) {
            case "get" -> get(words);
            case "list" -> list(words);
            case "changes" -> changes(words);
            case "audit" -> store.view(StoreView::audit).toString();
            case "tokens" -> tokens();
            case "accounts" -> accounts();
            case "at" -> at(words);
            default -> describe(apply(write(words, lines)));
        };
    }

    private String tokens() {
        return store.tokens().values().stream()
                .map(token -> token.id() + " version " + token.version()
                        + (token.expiry() == null
                                ? ""
                                : " until " + token.expiry().deadline())
                        + token.allow().stream().map(Script::describe).collect(Collectors.joining()))
                .collect(Collectors.joining("\n"));
    }

    private String accounts() {
        Accounts all = store.accounts();
        return "revision " + all.revision() + (all.usersEnabled() ? ", on" : ", off")
                + all.users()
                        .map(user -> "\n" + user.id() + " version "
                                + all.version(user).number() + " "
                                + user.login().roles()
                                + all.permissions(user).list().stream()
                                        .map(Script::describe)
                                        .collect(Collectors.joining()))
                        .collect(Collectors.joining())
                + "\nroles " + all.roles().keySet();
    }

    private AccountChange account(Words words) {
        String what = words.next();
        return switch (what) {
            case "auth" -> new AccountChange.Enable(words.next().equals("on"));
            case "role" -> new AccountChange.PutRole(new Role(words.next(), permissions(words), 0));
            case "drop-role" -> new AccountChange.DeleteRole(words.next());
            case "drop-user" -> new AccountChange.DeleteUser(words.next());
            default -> {
                String id = words.next();
                List<String> roles = new ArrayList<>();
                while (words.hasNext()) {
                    roles.add(words.next());
                }
                yield new AccountChange.PutUser(id, id, key(id), new Login(new byte[] {1}, 1, roles));
            }
        };
    }

    private static String describe(Permission permission) {
        KeyRange keys = permission.keys();
        return ", " + permission.access()
                + (keys == null ? "" : (keys.isPrefix() ? " prefix " : " key ") + text(keys.start()));
    }

    private static List<Permission> permissions(Words words) {
        List<Permission> allow = new ArrayList<>();
        while (words.hasNext()) {
            Access access = words.next().equals("read") ? Access.READ : Access.WRITE;
            allow.add(new Permission(access, words.next().equals("prefix"), words.bytes()));
        }
        return allow;
    }

    private String changes(Words words) {
        words.next();
        long revision = words.number();
        ChangesResult found =
                store.view(view -> view.changes(new ChangesRequest(revision, 0, key -> true, 1, 1 << 20)));
        return ((ChangesResult.Page) found)
                .changes().stream()
                        .map(change -> change.change().kind() + " " + text(change.key()))
                        .collect(Collectors.joining("\n"));
    }

    private String at(Words words) {
        words.next();
        time = words.number();
        if (words.skip("term")) {
            term = words.number();
        }
        return "term " + term;
    }

    private Outcome apply(Write write) {
        index++;
        byte[] data = ProposalCodec.encode(new Proposal(1_000 * index, time, List.of(write)));
        Outcome outcome = store.apply(List.of(new Entry(index, term, ByteBuffer.wrap(data))))
                .get(0)
                .get(0);
        if (write.command() instanceof Command.GrantLease && outcome instanceof Outcome.Leased leased) {
            leases.add(leased.lease());
        }
        return outcome;
    }

    private Command expire() {
        apply(new Write(new Command.Expire(List.of(), List.of()))); // has the time
        ExpiryRows.Due due = store.view(view -> view.findDue(100));
        return new Command.Expire(due.keys(), due.leases());
    }

    private long lease(Words words) {
        words.next();
        return leases.get((int) words.number() - 1);
    }

    private Lifetime lifetime(Words words) {
        if (words.skip("ttl")) {
            return new Lifetime.Ttl(words.number());
        } else if (words.skip("lease")) {
            return new Lifetime.OfLease(leases.get((int) words.number() - 1));
        }
        return words.skip("keep") ? Lifetime.KEPT : Lifetime.FOREVER;
    }

    private Write write(Words words, List<String> lines) {
        TokenVersion token = words.skip("by") ? new TokenVersion(words.next(), words.number()) : null;
        IdempotencyKey key = words.skip("once") ? new IdempotencyKey(words.bytes(), key(lines.toString())) : null;
        HeldLock lock = words.skip("while") ? new HeldLock(words.bytes(), words.number()) : null;
        return new Write(command(words, lines), token, key, lock);
    }

    private Command command(Words words, List<String> lines) {
        String name = words.next();
        return switch (name) {
            case "put" -> {
                byte[] key = words.bytes();
                byte[] value = words.bytes();
                Lifetime lifetime = lifetime(words);
                yield new Command.Put(key, value, "", condition(words), lifetime);
            }
            case "grant" -> {
                long ttl = words.number();
                yield new Command.GrantLease(words.skip("id") ? words.number() : 0, ttl, "as given");
            }
            case "renew" -> new Command.RenewLease(lease(words));
            case "end" -> new Command.RevokeLease(lease(words));
            case "expire" -> expire();
            case "delete" -> new Command.Delete(words.bytes(), condition(words));
            case "compact" -> new Command.Compact(words.number());
            case "level" -> new Command.RaiseLevel(words.hasNext() ? (int) words.number() : Level.NEWEST);
            case "lock" -> {
                byte[] key = words.bytes();
                byte[] who = words.bytes();
                Lifetime lifetime = lifetime(words);
                yield new Command.Lock(key, new LockRequest(who, who, "", lifetime, "as given"), words.skip("wait"));
            }
            case "waits" -> new Command.KeepWaiting(List.of(new LockTicket(words.bytes(), words.bytes())));
            case "extend" ->
                new Command.RenewLock(words.bytes(), words.number(), words.hasNext() ? words.number() : 0, "");
            case "release" -> new Command.RenewLock(words.bytes(), words.number(), words.number(), "", true);
            case "token" -> {
                String id = words.next();
                long ttl = words.skip("ttl") ? words.number() : 0;
                yield new Command.CreateToken(id, "", key(id), permissions(words), ttl, "as given");
            }
            case "account" -> new Command.ChangeAccounts(words.number(), account(words));
            case "change" -> new Command.ChangeToken(words.next(), permissions(words));
            case "revoke" -> new Command.DeleteToken(words.next());
            case "txn" -> transaction(lines.subList(1, lines.size()));
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static Condition condition(Words words) {
        if (!words.skip("if")) {
            return Condition.ALWAYS;
        } else if (words.skip("absent")) {
            return new Condition.Absent();
        } else if (words.skip("exists")) {
            return new Condition.Exists();
        }
        Set<Long> revisions = new LinkedHashSet<>();
        while (words.hasNext()) {
            revisions.add(words.number());
        }
        return new Condition.RevisionIn(revisions);
    }

    private Command transaction(List<String> lines) {
        List<Comparison> compare = new ArrayList<>();
        List<Operation> then = new ArrayList<>();
        List<Operation> otherwise = new ArrayList<>();
        for (String line : lines) {
            Words words = new Words(line);
            switch (words.next()) {
                case "if" -> compare.add(comparison(words));
                case "then" -> then.add(operation(words));
                default -> otherwise.add(operation(words));
            }
        }
        return new Command.Transaction(compare, then, otherwise);
    }

    private static Comparison comparison(Words words) {
        byte[] key = words.bytes();
        String what = words.next();
        return switch (what) {
            case "exists", "absent" -> new Comparison.Exists(key, what.equals("exists"));
            case "=" -> new Comparison.ValueIs(key, words.bytes());
            default -> {
                Comparison.Field field = Comparison.Field.values()[
                        List.of("mod", "create", "version").indexOf(what)];
                Comparison.Relation relation = Comparison.Relation.values()[RELATIONS.indexOf(words.next())];
                yield new Comparison.NumberIs(key, field, relation, words.number());
            }
        };
    }

    private Operation operation(Words words) {
        String name = words.next();
        return switch (name) {
            case "put" -> new Operation.Put(words.bytes(), words.bytes(), "", lifetime(words));
            case "append" -> new Operation.Append(words.bytes(), words.bytes(), "", lifetime(words));
            case "add" -> new Operation.Add(words.bytes(), words.number(), lifetime(words));
            case "delete" -> new Operation.Delete(words.bytes());
            case "delete-range" ->
                new Operation.DeleteRange(
                        new KeyRange(words.bytes(), words.bytes()), words.hasNext() ? (int) words.number() : 0);
            case "get" -> new Operation.Get(words.bytes());
            case "list" -> new Operation.ListRange(new KeyRange(words.bytes(), words.bytes()), 10, false, true);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private String get(Words words) {
        words.next();
        byte[] key = words.bytes();
        if (!words.skip("at")) {
            return describe(key, store.read(key).record());
        }
        PastRead past = store.readAt(key, words.number());
        return past instanceof PastRead.At at ? describe(key, at.read().record()) : past.toString();
    }

    private String list(Words words) {
        words.next();
        KeyRange range = KeyRange.ALL;
        long revision = 0;
        int limit = 10;
        boolean reverse = false;
        Detail detail = Detail.RECORD;
        Folding folding = Folding.NONE;
        while (words.hasNext()) {
            switch (words.next()) {
                case "prefix" -> range = KeyRange.ofPrefix(words.bytes());
                case "start" -> range = new KeyRange(words.bytes(), range.end());
                case "end" -> range = new KeyRange(range.start(), words.bytes());
                case "at" -> revision = words.number();
                case "limit" -> limit = (int) words.number();
                case "reverse" -> reverse = true;
                case "keys" -> detail = Detail.WITHOUT_VALUE;
                case "count" -> detail = Detail.COUNT;
                case "delimiter" -> folding = new Folding(range.start().length, words.bytes());
                default -> throw new IllegalArgumentException(words.toString());
            }
        }
        ListRequest request = new ListRequest(range, revision, reverse, detail, folding, limit, 1 << 20);
        ListResult result = store.view(view -> view.list(request));
        if (!(result instanceof ListResult.Page page)) {
            return result.toString();
        }
        String head = "revision " + page.revision() + ", " + page.count() + (page.rest() == null ? "" : " and more");
        return page.entries().stream()
                .map(entry -> entry instanceof ListResult.Item item
                        ? describe(item.key(), item.record())
                        : text(((ListResult.Folder) entry).prefix()) + "…")
                .collect(Collectors.joining("\n", page.entries().isEmpty() ? "" : "", "\n" + head))
                .strip();
    }

    private String describe(Outcome outcome) {
        if (outcome instanceof Outcome.Leased leased) {
            return "lease " + (leases.indexOf(leased.lease()) + 1) + " until "
                    + leased.expiry().deadline();
        }
        if (outcome instanceof Outcome.LockHeld held) {
            return "held: " + describe(new byte[0], held.record());
        }
        if (!(outcome instanceof Outcome.Transacted done)) {
            return outcome.toString();
        }
        return done.results().stream()
                .map(this::describe)
                .collect(Collectors.joining(
                        "\n  ", (done.succeeded() ? "then" : "else") + " at revision " + done.revision() + "\n  ", ""))
                .strip();
    }

    private String describe(OperationResult result) {
        if (result instanceof OperationResult.Appended appended) {
            return "appended " + text(appended.key());
        } else if (result instanceof OperationResult.Got got) {
            return describe(got.key(), got.record());
        } else if (result instanceof OperationResult.Put put) {
            return "Put[created=" + put.created() + "]"
                    + (put.previous() == null
                            ? ""
                            : ", before it "
                                    + describe(
                                            put.previous().key(), put.previous().record()));
        } else if (result instanceof OperationResult.Deleted deleted) {
            return "Deleted[count=" + deleted.count() + "]"
                    + deleted.records().stream()
                            .map(item -> ", " + describe(item.key(), item.record()))
                            .collect(Collectors.joining());
        } else if (result instanceof OperationResult.Listed listed) {
            return listed.items().stream()
                    .map(item -> describe(item.key(), item.record()))
                    .collect(Collectors.joining("; "));
        }
        return result.toString();
    }

    private String describe(byte[] key, @Nullable KeyRecord record) {
        return record == null
                ? text(key) + " is absent"
                : text(key) + " = " + text(record.value()) + " (mod " + record.modRevision() + ", created "
                        + record.createRevision() + ", version " + record.version()
                        + (record.lease() == 0 ? "" : ", lease " + (leases.indexOf(record.lease()) + 1))
                        + (record.expiry() == null
                                ? ""
                                : ", until " + record.expiry().deadline()) + ")";
    }

    private static String text(byte[] bytes) {
        return bytes.length == 0 ? "''" : new String(bytes, StandardCharsets.UTF_8);
    }

    /** The words of a line. */
    private static final class Words {
        private final List<String> all;
        private final Iterator<String> rest;
        private @Nullable String ahead;

        Words(String line) {
            all = Arrays.asList(line.strip().split(" +"));
            rest = all.iterator();
        }

        String peek() {
            ahead = next();
            return ahead;
        }

        boolean hasNext() {
            return ahead != null || rest.hasNext();
        }

        String next() {
            String word = ahead != null ? ahead : rest.next();
            ahead = null;
            return word;
        }

        boolean skip(String word) {
            boolean there = hasNext() && peek().equals(word);
            if (there) {
                next();
            }
            return there;
        }

        byte[] bytes() {
            String word = next();
            return word.equals("''") ? new byte[0] : key(word);
        }

        long number() {
            return Long.parseLong(next());
        }

        @Override
        public String toString() {
            return all.toString();
        }
    }
}
