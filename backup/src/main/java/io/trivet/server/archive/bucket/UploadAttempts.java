package io.trivet.server.archive.bucket;

import java.time.Duration;
import java.util.function.BiFunction;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Limits the time for the parts of one file. A socket has no timeout for writes, so only the SDK's limit on the total
 * time ends an upload that the server has stopped reading. A part that reaches the limit while it makes progress is sent
 * again with a higher one, so no link is too slow. Not thread-safe.
 */
final class UploadAttempts {
    private static final int GROWTH = 4;

    private final Duration timeout;
    private Duration limit;
    private long progressedAt;

    /** @param timeout how long a part may go without progress before it counts as stalled */
    UploadAttempts(Duration timeout) {
        this.timeout = timeout;
        this.limit = timeout.multipliedBy(GROWTH);
    }

    <T> T send(FilePart part, BiFunction<AwsRequestOverrideConfiguration, RequestBody, T> call) {
        RequestBody body = RequestBody.fromContentProvider(
                () -> part.stream(() -> progressedAt = System.nanoTime()), part.length(), "application/octet-stream");
        while (true) {
            progressedAt = System.nanoTime();
            try {
                return call.apply(
                        AwsRequestOverrideConfiguration.builder()
                                .apiCallAttemptTimeout(limit)
                                .apiCallTimeout(limit) // or the SDK would repeat the attempt with the same limit
                                .build(),
                        body);
            } catch (ApiCallAttemptTimeoutException | ApiCallTimeoutException e) {
                if (System.nanoTime() - progressedAt > timeout.toNanos()) {
                    throw e;
                }
                limit = limit.multipliedBy(GROWTH);
            }
        }
    }
}
