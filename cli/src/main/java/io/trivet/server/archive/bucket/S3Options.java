package io.trivet.server.archive.bucket;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How to reach a bucket. Where an option is null, the environment or the profile that it names decides.
 *
 * @param authorities the CAs to trust; null for those of the JVM
 * @param isPathStyle whether the bucket is in the path rather than in the host name; if null, it is with a configured endpoint
 * @param usesInstanceRole whether the credentials come from the metadata service of the machine or container
 */
public record S3Options(
        @Nullable String endpoint,
        @Nullable String region,
        @Nullable Path authorities,
        @Nullable Boolean isPathStyle,
        boolean usesInstanceRole,
        Map<String, String> environment) {
    /** Without the environment, which has secrets. */
    @Override
    public String toString() {
        return "S3Options";
    }
}
