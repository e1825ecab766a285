package io.trivet.statemachine.command;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Something that a token lets its bearer do. Arrays are not copied.
 *
 * @param keys the keys that it covers: one key, a prefix, or in a {@link AccountChange.Role} any range; null if the
 *     access does not concern keys
 */
public record Permission(Access access, @Nullable KeyRange keys) {
    public static final int MIN_BYTES = 2 + Integer.BYTES;

    private static final int KEY = 0;
    private static final int PREFIX = 1;
    private static final int RANGE = 2;
    private static final byte[] NO_NAME = {};

    /**
     * Creates a token's permission.
     *
     * @param isPrefix whether the name is a prefix rather than a single key
     * @param name the key or the prefix; empty if the access does not concern keys
     */
    public Permission(Access access, boolean isPrefix, byte[] name) {
        this(access, keys(access, isPrefix, name));
    }

    private static @Nullable KeyRange keys(Access access, boolean isPrefix, byte[] name) {
        if (!access.isOfKeys()) {
            return null;
        }
        return isPrefix ? KeyRange.ofPrefix(name) : KeyRange.ofKey(name);
    }

    /** A kind of access. Log entries encode it by its number. */
    public enum Access {
        /** Reads keys. */
        READ(1),
        /** Writes keys, and reads them. */
        WRITE(2),
        /** Changes members and the leader, and does all that {@link #BACKUP} does. */
        OPERATE(3),
        /** Allows everything, including the management of tokens. */
        ADMIN(4),
        /** Writes keys, without reading their records. Only a {@link AccountChange.Role} has it. */
        WRITE_ONLY(5),
        /** Takes backups, and archives the log. */
        BACKUP(6);

        private final int number;

        Access(int number) {
            this.number = number;
        }

        /** Whether this access applies to a range of keys. */
        public boolean isOfKeys() {
            return this == READ || this == WRITE || this == WRITE_ONLY;
        }

        /** The name that users write. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        private static Access read(ByteReader in) {
            int number = in.unsignedByte();
            for (Access access : values()) {
                if (access.number == number) {
                    return access;
                }
            }
            throw in.malformed("an access of kind " + number);
        }
    }

    /**
     * Whether it grants an access.
     *
     * @param range the keys, all of which it must cover; null for an access that does not concern keys
     */
    public boolean allows(Access wanted, @Nullable KeyRange range) {
        if (access == Access.ADMIN || (access == Access.OPERATE && wanted == Access.BACKUP)) {
            return true;
        } else if (access != wanted && !(access == Access.WRITE && wanted.isOfKeys())) {
            return false;
        }
        return keys == null || (range != null && keys.contains(range));
    }

    /** The minimum cluster {@link Level} for a token with these permissions. */
    static int level(List<Permission> allow) {
        return allow.stream().anyMatch(permission -> permission.access == Access.BACKUP)
                ? Level.BACKUP_PERMISSION
                : Level.TOKENS;
    }

    public void write(ByteWriter out) {
        out.unsignedByte(access.number);
        if (keys == null) {
            out.unsignedByte(KEY).bytes(NO_NAME);
        } else if (keys.isKey() || keys.isPrefix()) {
            out.unsignedByte(keys.isKey() ? KEY : PREFIX).bytes(keys.start());
        } else {
            keys.write(out.unsignedByte(RANGE));
        }
    }

    public static Permission read(ByteReader in) {
        Access access = Access.read(in);
        int kind = in.unsignedByte();
        in.check(kind <= RANGE, "a permission for keys of kind " + kind);
        return kind == RANGE
                ? new Permission(access, KeyRange.read(in))
                : new Permission(access, kind == PREFIX, in.bytes());
    }
}
