package io.trivet.statemachine.accounts;

import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.StoreException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A credential that lets its bearer use the cluster. Arrays are not copied.
 *
 * @param name the name that its creator gave it
 * @param hash SHA-256 of its secret, which is not stored
 * @param allow its own permissions; see {@link Accounts#permissions} for a user
 * @param version the index of the log entry that created or last changed it
 * @param ttl its TTL as its creator wrote it; empty if it never expires
 * @param expiry when it expires by the cluster's time; null for never
 * @param wallDeadline when it expires by the wall clock; null for never, or if that is not known yet
 * @param login the password and roles of a user; null for any other token
 */
public record Token(
        String id,
        String name,
        byte[] hash,
        List<Permission> allow,
        long version,
        String ttl,
        @Nullable ExpiryTime expiry,
        @Nullable WallDeadline wallDeadline,
        @Nullable Login login) {
    private static final int VERSION = 1;

    /** The format version of tokens that are users. */
    private static final int USER = 2;

    /** The format version of tokens whose row ends with a wall-clock deadline. */
    private static final int WITH_WALL_DEADLINE = 3;

    static final int FIXED_BYTES = 128;

    /** Creates a token that is a user. */
    public Token(String id, String name, byte[] hash, Login login, long version) {
        this(id, name, hash, List.of(), version, "", null, null, login);
    }

    /** Returns a copy with other permissions and a new version. */
    public Token with(List<Permission> others, long changed) {
        return new Token(id, name, hash, others, changed, ttl, expiry, wallDeadline, null);
    }

    /** Returns a copy with another wall-clock deadline, and the same version. */
    public Token with(WallDeadline deadline) {
        return new Token(id, name, hash, allow, version, ttl, expiry, deadline, login);
    }

    /** Whether its row has a wall-clock deadline. */
    public boolean storesWallDeadline() {
        return wallDeadline != null && wallDeadline.isStored();
    }

    /** The milliseconds until it expires by either clock; 0 if it has expired, {@link Long#MAX_VALUE} if it never does. */
    public long remainingMillis(LongSupplier clusterMillis, LongSupplier wallMillis) {
        long left = expiry == null ? Long.MAX_VALUE : expiry.left(clusterMillis.getAsLong());
        return wallDeadline == null
                ? left
                : Math.min(left, Math.max(0, wallDeadline.millis() - wallMillis.getAsLong()));
    }

    /** About how much memory it takes. */
    int bytes() {
        int bytes = FIXED_BYTES + name.length() + bytes(allow);
        if (login != null) {
            for (String role : login.roles()) {
                bytes += FIXED_BYTES + role.length();
            }
        }
        return bytes;
    }

    static int bytes(List<Permission> allow) {
        int bytes = 0;
        for (Permission permission : allow) {
            KeyRange keys = permission.keys();
            byte[] end = keys == null || keys.isKey() || keys.isPrefix() ? null : keys.end(); // else implied by start
            bytes += FIXED_BYTES + (keys == null ? 0 : keys.start().length) + (end == null ? 0 : end.length);
        }
        return bytes;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(bytes())
                .unsignedByte(login != null ? USER : storesWallDeadline() ? WITH_WALL_DEADLINE : VERSION)
                .text(name)
                .bytes(hash)
                .number(version)
                .text(ttl)
                .unsignedByte(expiry == null ? 0 : 1);
        if (expiry != null) {
            expiry.write(out);
        }
        out.list(allow, Permission::write);
        if (login != null) {
            login.write(out);
        } else if (wallDeadline != null && wallDeadline.isStored()) {
            out.number(wallDeadline.millis());
        }
        return out.toBytes();
    }

    /** @throws StoreException when the bytes are of a newer format or malformed */
    static Token decode(String id, byte[] row) {
        ByteReader in = new ByteReader(row, "token");
        int format = in.version(WITH_WALL_DEADLINE);
        String name = in.text();
        byte[] hash = in.bytes();
        long version = in.counter();
        String ttl = in.text();
        ExpiryTime expiry = in.unsignedByte() == 0 ? null : ExpiryTime.read(in);
        List<Permission> allow = in.list(Permission.MIN_BYTES, Permission::read);
        Login login = format == USER ? Login.read(in) : null;
        WallDeadline deadline = format == WITH_WALL_DEADLINE ? new WallDeadline(in.number(), true) : null;
        in.end();
        return new Token(id, name, hash, List.copyOf(allow), version, ttl, expiry, deadline, login);
    }
}
