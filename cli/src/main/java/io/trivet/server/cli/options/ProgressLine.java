package io.trivet.server.cli.options;

import io.trivet.server.backup.Progress;
import io.trivet.server.text.Sizes;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Shows the progress of a long operation: a line every two seconds, and one at the end. Without a terminal it shows
 * nothing, as cron sends a mail for each run that prints.
 */
public final class ProgressLine implements Progress, AutoCloseable {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Whether standard error is a terminal. {@code bin/trivet} passes that in, because Java cannot detect it. */
    public static final boolean IS_SEEN = !"false".equals(System.getProperty("trivet.progress"));

    private final PrintWriter err;
    private String what = "";
    private long start;
    private long printed;
    private long last;
    private long bytes;

    public ProgressLine(PrintWriter err) {
        this.err = err;
    }

    @Override
    public LongConsumer begin(String pass) {
        endPass();
        what = pass;
        return this::reached;
    }

    private void reached(long bytesSoFar) {
        last = System.nanoTime();
        if (bytes == 0) {
            start = last;
            printed = last;
        }
        bytes = bytesSoFar;
        if (last - printed >= PERIOD_NANOS) {
            printed = last;
            print();
        }
    }

    @Override
    public void close() {
        endPass();
    }

    /** Prints the last line of a pass. */
    public void endPass() {
        if (bytes > 0) {
            print();
        }
        bytes = 0;
    }

    private void print() {
        if (!IS_SEEN) {
            return;
        }
        double seconds = Math.max(1e-3, (last - start) / 1e9);
        err.printf(
                Locale.ROOT,
                "%s %s, %s/s, %.1f s%n",
                what,
                Sizes.format(bytes),
                Sizes.format((long) (bytes / seconds)),
                seconds);
        err.flush();
    }
}
