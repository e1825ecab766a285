package io.trivet.server.cli.process;

import java.time.Duration;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a process whose orderly stop hangs. No more is lost than with kill -9, and nothing that was acknowledged. */
public final class ShutdownWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.ShutdownWatchdog");

    private ShutdownWatchdog() {}

    /**
     * Ends the process after some time if it is still running then. Returns at once.
     *
     * @param exitCode of the process in that case
     * @param halt ends the process
     */
    public static void after(Duration longest, int exitCode, IntConsumer halt) {
        Thread thread = new Thread(
                () -> {
                    try {
                        Thread.sleep(longest.toMillis());
                    } catch (InterruptedException e) {
                        return;
                    }
                    LOG.warn(
                            "the stop took longer than {} ms and is cut short; the node ends with exit code {}",
                            longest.toMillis(),
                            exitCode);
                    halt.accept(exitCode);
                },
                "trivet-last-resort");
        thread.setDaemon(true);
        thread.start();
    }
}
