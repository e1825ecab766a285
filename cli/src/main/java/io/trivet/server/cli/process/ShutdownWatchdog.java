package io.trivet.server.cli.process;

import io.trivet.server.concurrent.TimerThread;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts a process whose graceful shutdown hangs. No more is lost than with kill -9, and nothing that was acknowledged.
 */
public final class ShutdownWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.ShutdownWatchdog");

    private ShutdownWatchdog() {}

    /**
     * Halts the process if it is still running after a timeout. Returns immediately.
     *
     * @param exitCode the exit code in that case
     * @param halt halts the process
     */
    public static void after(Duration timeout, int exitCode, IntConsumer halt) {
        new TimerThread("trivet-last-resort").after(timeout.toNanos(), () -> {
            LOG.warn(
                    "the stop took longer than {} ms and is cut short; the node ends with exit code {}",
                    timeout.toMillis(),
                    exitCode);
            halt.accept(exitCode);
        });
    }
}
