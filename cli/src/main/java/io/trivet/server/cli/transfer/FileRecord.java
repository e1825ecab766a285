package io.trivet.server.cli.transfer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A record in an import file.
 *
 * @param key in the form that {@link io.trivet.client.Keys} uses
 * @param contentType null if the file has none
 * @param ttl the remaining TTL when the file was written; null if the record does not expire
 * @param hasOwner whether it is a lock, or was attached to a lease or session in the source cluster
 * @param isLock whether the file marks it as a lock, as exports do from 0.8.0 on
 * @param hasFlags whether it has Consul's flags, which Trivet cannot store
 */
record FileRecord(
        String key,
        byte[] value,
        @Nullable String contentType,
        @Nullable Duration ttl,
        boolean hasOwner,
        boolean isLock,
        boolean hasFlags) {

    FileRecord withKey(String newKey) {
        return new FileRecord(newKey, value, contentType, ttl, hasOwner, isLock, hasFlags);
    }
}
