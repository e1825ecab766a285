package io.trivet.statemachine.accounts;

import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All tokens, including users, and the roles: in memory, and in rows of {@code meta}. The apply thread owns it. */
public final class Tokens {
    /** Each revision stores its author, and the name of a user may be of any length. */
    private static final int MAX_AUTHOR = 200;

    static final int MAX_TOKENS = 10_000;
    private static final long MAX_BYTES = 32 << 20;
    private static final byte TOKEN = 8;
    private static final byte ROLE = 9;

    /** The row with {@link Accounts#usersEnabled} and {@link Accounts#revision}; absent before the first change. */
    private static final byte[] STATE = {10};

    private static final int STATE_VERSION = 1;

    /** The row with {@link Accounts#requirement}; absent before its first change. */
    private static final byte[] REQUIREMENT = {15};

    private static final int REQUIREMENT_VERSION = 1;

    private final TreeMap<String, Token> tokens = new TreeMap<>();

    /** Kept in order, as sorting all names for each {@link #copy} would hold up the writes. */
    private final TreeMap<Accounts.Name, Token> byName = new TreeMap<>();

    private final TreeMap<String, Role> roles = new TreeMap<>();
    private boolean usersEnabled = Accounts.NONE.usersEnabled();
    private TokenRequirement requirement = Accounts.NONE.requirement();
    private long revision = Accounts.NONE.revision();
    private long bytes;

    /** The immutable copy for other threads; null when it is out of date. */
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
            usersEnabled = in.unsignedByte() == 1;
            revision = in.counter();
        }
        byte[] required = database.get(Family.META, REQUIREMENT);
        if (required != null) {
            ByteReader in = new ByteReader(required, "token requirement");
            in.version(REQUIREMENT_VERSION);
            requirement = TokenRequirement.read(in);
        }
    }

    /**
     * Gives each token whose row has no wall-clock deadline an estimate, from the two clocks of the store's last entry. That
     * must happen before another entry is applied, whose wall clock would include the time in which no member ran.
     */
    public void estimateWallDeadlines(long wallMillis, ClusterTime time) {
        for (Token token : List.copyOf(tokens.values())) {
            ExpiryTime expiry = token.expiry();
            if (expiry != null && token.wallDeadline() == null) {
                long millis = wallMillis + expiry.deadline() - time.millis();
                replace(token.id(), token.with(new WallDeadline(millis, false)));
            }
        }
    }

    private static byte[] row(byte kind, String id) {
        return Meta.rowKey(kind, id.getBytes(StandardCharsets.UTF_8));
    }

    private void replace(String id, @Nullable Token token) {
        Token before = token == null ? tokens.remove(id) : tokens.put(id, token);
        bytes += (token == null ? 0 : token.bytes()) - (before == null ? 0 : before.bytes());
        if (before != null) {
            byName.remove(new Accounts.Name(before.name(), id));
        }
        if (token != null) {
            byName.put(new Accounts.Name(token.name(), id), token);
        }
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

    /** The token with this id, or null. */
    public @Nullable Token find(String id) {
        return tokens.get(id);
    }

    /** Whether a write may still be applied: its token is unchanged since it was checked, or it needs none. */
    public boolean allow(Write write, ClusterTime time) {
        return Accounts.allow(Accounts.isOn(usersEnabled, requirement), tokens, roles, write.token(), time)
                || (write.token() == null && isOfCluster(write.command()));
    }

    /**
     * Whether members propose this command on their own. A client that changes the members was checked earlier. A
     * compaction that changes something may be a client's: see {@link Write#ownCompaction}.
     */
    private static boolean isOfCluster(Command command) {
        return command instanceof Command.Expire
                || command instanceof Command.KeepWaiting
                || command instanceof Command.StoreWallDeadlines
                || (command instanceof Command.RequireTokens require && require.isAutomatic())
                || (command instanceof Command.Compact compact && compact.revision() == 0)
                || command instanceof Command.ChangeMembers
                || command instanceof Command.RaiseLevel;
    }

    /** How the history names the author of a write with this token: by its name, or by its id if it has none of its own. */
    public String author(TokenVersion version) {
        Token token = tokens.get(version.id());
        String name = token == null || token.name().isEmpty() || posesAsRoot(token) ? version.id() : token.name();
        return name.codePointCount(0, name.length()) > MAX_AUTHOR
                ? name.substring(0, name.offsetByCodePoints(0, MAX_AUTHOR))
                : name;
    }

    private static boolean posesAsRoot(Token token) {
        return token.login() == null && token.name().equals(TokenVersion.ROOT.id());
    }

    /** Whether a token is unchanged since a permission was checked, and has not expired. */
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

    /**
     * Adds a token, or replaces the one with its id. Returns false, and changes nothing, if that would exceed a limit.
     */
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

    /** Removes the expired tokens. */
    public void removeExpired(Batch batch, ClusterTime time) {
        List<String> expired = tokens.values().stream()
                .filter(token -> token.expiry() != null && time.hasExpired(token.expiry()))
                .map(Token::id)
                .toList();
        expired.forEach(id -> remove(batch, id));
    }

    /** Removes all tokens from a database that no store has open. If authentication is on, it stays on. */
    public static void clear(Batch batch) {
        batch.delete(Family.META, new byte[] {TOKEN}, new byte[] {TOKEN + 1});
    }

    public long revision() {
        return revision;
    }

    /**
     * Adds a role, or replaces the one with its name. Returns false, and changes nothing, if that would exceed the size
     * limit.
     */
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
     * @param index the index of the log entry that removes it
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

    /** Raises the revision of the accounts after a change, and stores whether users are enabled. */
    public void changed(Batch batch, boolean areEnabled) {
        usersEnabled = areEnabled;
        revision++;
        copy = null;
        batch.put(
                Family.META,
                STATE,
                new ByteWriter(2 + Long.BYTES)
                        .unsignedByte(STATE_VERSION)
                        .unsignedByte(usersEnabled ? 1 : 0)
                        .number(revision)
                        .toBytes());
    }

    public boolean usersEnabled() {
        return usersEnabled;
    }

    public TokenRequirement requirement() {
        return requirement;
    }

    public void require(Batch batch, TokenRequirement next) {
        requirement = next;
        copy = null;
        batch.put(
                Family.META,
                REQUIREMENT,
                next.write(new ByteWriter(2).unsignedByte(REQUIREMENT_VERSION)).toBytes());
    }

    /** An immutable copy of the current accounts, which any thread may read. */
    public Accounts all() {
        if (copy == null) {
            copy = new Accounts(
                    Collections.unmodifiableSortedMap(new TreeMap<>(tokens)),
                    Collections.unmodifiableSortedMap(new TreeMap<>(byName)),
                    Collections.unmodifiableNavigableMap(new TreeMap<>(roles)),
                    usersEnabled,
                    requirement,
                    revision);
        }
        return copy;
    }
}
