package io.trivet.server.archive.bucket;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How to reach a bucket. Where an option is null, the environment or the profile that it names decides.
 *
 * @param authorities the CAs to trust; null for those of the JVM
 * @param isPathStyle whether the bucket is in the path rather than in the host name; if null, true when an endpoint is
 *     configured
 * @param usesInstanceRole whether the credentials come from the metadata service of the machine or container
 * @param encryption the server-side encryption of uploads; if null, SSE-KMS when a key is given, or else the bucket's
 *     default
 * @param maxOutage how long a failing read or listing is retried
 */
public record S3Options(
        @Nullable String endpoint,
        @Nullable String region,
        @Nullable Path authorities,
        @Nullable Boolean isPathStyle,
        boolean usesInstanceRole,
        @Nullable String encryption,
        @Nullable String kmsKeyId,
        Duration maxOutage,
        Map<String, String> environment) {
    /** Omits the fields, because the environment contains secrets. */
    @Override
    public String toString() {
        return "S3Options";
    }
}
