package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketContract.names;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.BusyCommonPool;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it blocks the common pool, and counts the JVM's threads")
@Tag("gate:backup")
class S3ThreadsTest extends MockedS3 {
    private static final int REQUESTS = 50;

    @Test
    void when_theCommonPoolIsBusy_then_requestsSucceed_withoutAThreadEach() throws Exception {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        try (Bucket bucket = open(Duration.ofSeconds(30), 1 << 30)) {
            BusyCommonPool.during(() -> {
                long before = threads.getTotalStartedThreadCount();
                for (int i = 0; i < REQUESTS; i++) {
                    assertEquals(List.of(), assertDoesNotThrow(() -> names(bucket, "")));
                }
                long started = threads.getTotalStartedThreadCount() - before;
                assertTrue(started < REQUESTS / 2, started + " threads");
            });
        }
    }
}
