package io.trivet.client.admin;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The limits on the current records under a prefix, and how much of them is used.
 *
 * <pre>{@code
 * client.setQuota("ml/", 1L << 30, 100_000L);
 * client.quotas().forEach(quota -> System.out.println(quota.prefix() + " " + quota.bytes()));
 * }</pre>
 *
 * @param prefix the prefix; empty for the whole store
 * @param maxBytes the limit on {@code bytes}; null for none
 * @param maxKeys the limit on {@code keys}; null for none
 * @param bytes the total length of the keys and values
 * @param keys the number of records
 */
public record Quota(
        String prefix, @Nullable Long maxBytes, @Nullable Long maxKeys, long bytes, long keys) {
    /** Requires a prefix. */
    public Quota {
        Objects.requireNonNull(prefix, "prefix");
    }
}
