package io.trivet.statemachine.accounts;

import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.Family;
import io.trivet.statemachine.storage.Meta;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All tokens, users among them, and the roles: in memory, and in rows of {@code meta}. The apply thread owns it. */
public final class Tokens {
    static final int MAX_TOKENS = 10_000;
    private static final long MAX_BYTES = 32 << 20;
    private static final byte TOKEN = 8;
    private static final byte ROLE = 9;

    /** Has {@link Accounts#isOn} and {@link Accounts#revision}; missing before the first change. */
    private static final byte[] STATE = {10};

    private static final int STATE_VERSION = 1;

    private final TreeMap<String, Token> tokens = new TreeMap<>();
    private final TreeMap<String, Role> roles = new TreeMap<>();
    private boolean isOn = Accounts.NONE.isOn();
    private long revision = Accounts.NONE.revision();
    private long bytes;

    /** What others may see; null once it is not what there is. */
    private @Nullable Accounts copy;

    public Tokens(Database database) {
        try (Cursor rows = Meta.rows(database, TOKEN)) {
            for (; rows.hasRow(); rows.next()) {
                byte[] row = rows.key();
                String id = new String(row, 1, row.length - 1, StandardCharsets.UTF_8);
                replace(id, Token.decode(id, rows.value()));
            }
        }
        try (Cursor rows = Meta.rows(database, ROLE)) {
            for (; rows.hasRow(); rows.next()) {
                Role role = Role.read(new ByteReader(rows.value(), "role"));
                replaceRole(role.name(), role);
            }
        }
        byte[] state = database.get(Family.META, STATE);
        if (state != null) {
            ByteReader in = new ByteReader(state, "state of authentication");
            in.version(STATE_VERSION);
            isOn = in.unsignedByte() == 1;
            revision = in.counter();
        }
    }

    private static byte[] row(byte kind, String id) {
        return Meta.rowKey(kind, id.getBytes(StandardCharsets.UTF_8));
    }

    private void replace(String id, @Nullable Token token) {
        Token before = token == null ? tokens.remove(id) : tokens.put(id, token);
        bytes += (token == null ? 0 : token.bytes()) - (before == null ? 0 : before.bytes());
        copy = null;
    }

    private void replaceRole(String name, @Nullable Role role) {
        Role before = role == null ? roles.remove(name) : roles.put(name, role);
        bytes += (role == null ? 0 : bytes(role)) - (before == null ? 0 : bytes(before));
        copy = null;
    }

    private static int bytes(Role role) {
        return Token.FIXED_BYTES + role.name().length() + Token.bytes(role.allow());
    }

    /** A token, null when there is none with this id. */
    public @Nullable Token find(String id) {
        return tokens.get(id);
    }

    /** Whether a write may still be done: its token is as it was when it was checked, or it needs none. */
    public boolean allow(Write write, ClusterTime time) {
        return Accounts.allow(isOn, tokens, roles, write.token(), time)
                || (write.token() == null && isOfCluster(write.command()));
    }

    /**
     * Whether members write it by themselves. Clients that change members were checked before. A compaction that changes something may be
     * a client's: see {@link Write#ownCompaction}.
     */
    private static boolean isOfCluster(Command command) {
        return command instanceof Command.Expire
                || command instanceof Command.KeepWaiting
                || (command instanceof Command.Compact compact && compact.revision() == 0)
                || command instanceof Command.ChangeMembers
                || command instanceof Command.RaiseLevel;
    }

    /** Whether a token is still as it was when a permission was checked. */
    public boolean isCurrent(TokenVersion decided, ClusterTime time) {
        return Accounts.isCurrent(tokens.get(decided.id()), roles, decided, time);
    }

    /** Whether there is room for all users and roles that some changes would add. */
    public boolean hasRoomFor(List<AccountChange> changes) {
        long count = tokens.size();
        long total = bytes;
        for (AccountChange change : changes) {
            if (change instanceof AccountChange.PutUser put) {
                count++;
                total += new Token(put.id(), put.name(), put.hash(), put.login(), 1).bytes();
            } else if (change instanceof AccountChange.PutRole put) {
                total += bytes(put.role());
            }
        }
        return count <= MAX_TOKENS && total <= MAX_BYTES;
    }

    /** Adds a token, or puts it in the place of the one with its id; returns whether there is room for it. */
    public boolean put(Batch batch, Token token) {
        Token before = tokens.get(token.id());
        int more = token.bytes() - (before == null ? 0 : before.bytes());
        if ((before == null && tokens.size() == MAX_TOKENS) || (more > 0 && bytes + more > MAX_BYTES)) {
            return false;
        }
        replace(token.id(), token);
        batch.put(Family.META, row(TOKEN, token.id()), token.encode());
        return true;
    }

    public void remove(Batch batch, String id) {
        replace(id, null);
        batch.delete(Family.META, row(TOKEN, id));
    }

    /** Removes those whose time is over. */
    public void removeOver(Batch batch, ClusterTime time) {
        List<String> over = tokens.values().stream()
                .filter(token -> token.expiry() != null && time.isOver(token.expiry()))
                .map(Token::id)
                .toList();
        over.forEach(id -> remove(batch, id));
    }

    /** Removes all tokens from a database that no store has open. Authentication stays on where it is. */
    public static void clear(Batch batch) {
        batch.delete(Family.META, new byte[] {TOKEN}, new byte[] {TOKEN + 1});
    }

    public long revision() {
        return revision;
    }

    /** Makes a role, or puts it in the place of the one with its name; returns whether there is room for it. */
    public boolean putRole(Batch batch, Role role) {
        Role before = roles.get(role.name());
        int more = bytes(role) - (before == null ? 0 : bytes(before));
        if (more > 0 && bytes + more > MAX_BYTES) {
            return false;
        }
        replaceRole(role.name(), role);
        ByteWriter row = new ByteWriter(bytes(role));
        role.write(row);
        batch.put(Family.META, row(ROLE, role.name()), row.toBytes());
        return true;
    }

    /**
     * Removes a role, also from the users that have it.
     *
     * @param index of the log entry that does
     */
    public void removeRole(Batch batch, String name, long index) {
        for (Token token : List.copyOf(tokens.values())) {
            Login login = token.login();
            if (login != null && login.roles().contains(name)) {
                List<String> left = login.roles().stream()
                        .filter(role -> !role.equals(name))
                        .toList();
                put(batch, new Token(token.id(), token.name(), token.hash(), login.with(left), index));
            }
        }
        replaceRole(name, null);
        batch.delete(Family.META, row(ROLE, name));
    }

    /** Notes that users or roles were changed. */
    public void changed(Batch batch, boolean isOnNow) {
        isOn = isOnNow;
        revision++;
        copy = null;
        batch.put(
                Family.META,
                STATE,
                new ByteWriter(2 + Long.BYTES)
                        .unsignedByte(STATE_VERSION)
                        .unsignedByte(isOn ? 1 : 0)
                        .number(revision)
                        .toBytes());
    }

    public boolean isOn() {
        return isOn;
    }

    /** As they are now, for any thread. */
    public Accounts all() {
        if (copy == null) {
            copy = new Accounts(
                    Collections.unmodifiableSortedMap(new TreeMap<>(tokens)),
                    Collections.unmodifiableNavigableMap(new TreeMap<>(roles)),
                    isOn,
                    revision);
        }
        return copy;
    }
}
