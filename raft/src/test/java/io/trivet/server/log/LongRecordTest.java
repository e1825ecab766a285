package io.trivet.server.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it measures the JVM's direct memory")
class LongRecordTest {
    private static final int THREADS = 8;

    /** JRaft reads the log on pools that grow with the processors. */
    @Test
    void when_manyThreadsReadALongRecord_then_noneKeepsABufferOfItsLength(@TempDir Path folder) throws Exception {
        byte[] data = new byte[(4 << 20) + 1];
        new Random(1).nextBytes(data);
        ExecutorService readers = Executors.newFixedThreadPool(THREADS);
        try (SegmentedLog log = SegmentedLog.open(folder, (index, kind, found) -> {})) {
            log.append(List.of(new LogRecord(1, 2, data)));
            long before = directBytes();

            for (int i = 0; i < THREADS; i++) {
                assertArrayEquals(data, readers.submit(() -> log.read(1)).get());
            }

            assertTrue(directBytes() - before < data.length, directBytes() - before + " bytes stay");
        } finally {
            readers.shutdown();
        }
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
