package io.trivet.client.admin;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A permission of a {@link Token}.
 *
 * <pre>{@code
 * client.createToken("billing", Permission.writePrefix("billing/"), Permission.readKey("motd"));
 * }</pre>
 *
 * @param access {@code read}, {@code write}, {@code backup}, {@code operate} or {@code admin}; a role of etcd's API may also have {@code write_only}
 * @param key the one key that it covers; null otherwise
 * @param prefix the prefix of the keys that it covers; null otherwise
 * @param start the first key of a range, which only a role of etcd's API can have; null otherwise
 * @param end the exclusive end of that range; null if it has none
 */
public record Permission(
        String access,
        @Nullable String key,
        @Nullable String prefix,
        @Nullable String start,
        @Nullable String end) {
    /** Creates the record. Only components that are {@code @Nullable} may be null. */
    public Permission {
        Objects.requireNonNull(access, "access");
    }

    /** Creates a permission without a range. */
    public Permission(String access, @Nullable String key, @Nullable String prefix) {
        this(access, key, prefix, null, null);
    }

    /** Allows reading and watching one key. */
    public static Permission readKey(String key) {
        return new Permission("read", Objects.requireNonNull(key, "key"), null);
    }

    /** Allows reading, listing and watching the keys with this prefix. An empty prefix covers all keys. */
    public static Permission readPrefix(String prefix) {
        return new Permission("read", null, Objects.requireNonNull(prefix, "prefix"));
    }

    /** Allows writing and reading one key. */
    public static Permission writeKey(String key) {
        return new Permission("write", Objects.requireNonNull(key, "key"), null);
    }

    /** Allows writing and reading the keys with this prefix. An empty prefix covers all keys. */
    public static Permission writePrefix(String prefix) {
        return new Permission("write", null, Objects.requireNonNull(prefix, "prefix"));
    }

    /** Allows backups and archiving, which reveal all data. */
    public static Permission backup() {
        return new Permission("backup", null, null);
    }

    /** Allows changing the members and the leader, and backups. */
    public static Permission operate() {
        return new Permission("operate", null, null);
    }

    /** Allows everything, including managing tokens. */
    public static Permission admin() {
        return new Permission("admin", null, null);
    }
}
