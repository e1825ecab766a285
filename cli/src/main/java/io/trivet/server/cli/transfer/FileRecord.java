package io.trivet.server.cli.transfer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A record in a file.
 *
 * @param key as {@link io.trivet.client.Keys} has it
 * @param contentType null where the file does not say
 * @param ttl what was left of its time when the file was made; null if it stays
 * @param hasLease whether it ended with a lease of the cluster that it comes from
 * @param isLock whether the file marks it as a lock, as exports do from 0.8.0 on
 * @param hasFlags whether it has Consul's flags, for which there is no place here
 */
record FileRecord(
        String key,
        byte[] value,
        @Nullable String contentType,
        @Nullable Duration ttl,
        boolean hasLease,
        boolean isLock,
        boolean hasFlags) {

    FileRecord withKey(String newKey) {
        return new FileRecord(newKey, value, contentType, ttl, hasLease, isLock, hasFlags);
    }
}
