package io.trivet.client.admin;

import org.jspecify.annotations.Nullable;

/**
 * Something that a {@linkplain Token token} allows.
 *
 * <pre>{@code
 * client.createToken("billing", Permission.writePrefix("billing/"), Permission.readKey("motd"));
 * }</pre>
 *
 * @param access {@code read}, {@code write}, {@code backup}, {@code operate} or {@code admin}; a role of etcd's API may also have {@code write_only}
 * @param key the one key that it is about; null for others
 * @param prefix what the keys begin with that it is about; null for one key, and where it is not about keys
 * @param start the first key of a range, which only a role of etcd's API can have; null otherwise
 * @param end the exclusive end of that range; null if it has none
 */
public record Permission(
        String access,
        @Nullable String key,
        @Nullable String prefix,
        @Nullable String start,
        @Nullable String end) {

    /** A permission without a range. */
    public Permission(String access, @Nullable String key, @Nullable String prefix) {
        this(access, key, prefix, null, null);
    }

    /** To read one key. */
    public static Permission readKey(String key) {
        return new Permission("read", key, null);
    }

    /** To read, list and watch keys that begin with this; all keys if it is empty. */
    public static Permission readPrefix(String prefix) {
        return new Permission("read", null, prefix);
    }

    /** To write and read one key. */
    public static Permission writeKey(String key) {
        return new Permission("write", key, null);
    }

    /** To write and read keys that begin with this; all keys if it is empty. */
    public static Permission writePrefix(String prefix) {
        return new Permission("write", null, prefix);
    }

    /** Backups and archiving, which reveal all data. All members need 0.8.0 or later. */
    public static Permission backup() {
        return new Permission("backup", null, null);
    }

    /** Members, the leader and backups. */
    public static Permission operate() {
        return new Permission("operate", null, null);
    }

    /** Everything, tokens too. */
    public static Permission admin() {
        return new Permission("admin", null, null);
    }
}
