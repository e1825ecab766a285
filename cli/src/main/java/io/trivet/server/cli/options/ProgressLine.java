package io.trivet.server.cli.options;

import io.trivet.server.backup.Progress;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Sizes;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Shows the progress of a long operation: a line every two seconds at most. A pass over a backup's bytes also gets one at its end.
 * Used by one thread at a time.
 */
public final class ProgressLine implements Progress, AutoCloseable {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Whether standard error is a terminal. {@code bin/trivet} passes that in, because Java cannot detect it. */
    private static final boolean IS_SEEN = !"false".equals(System.getProperty("trivet.progress"));

    private final Consumer<String> lines;
    private long printed = System.nanoTime();
    private String what = "";
    private long start;
    private long last;
    private long bytes;

    public ProgressLine(Consumer<String> lines) {
        this.lines = lines;
    }

    /** Shows nothing without a terminal, as cron sends a mail for each run that prints. */
    public ProgressLine(PrintWriter err) {
        this(line -> {
            if (IS_SEEN) {
                err.println(line);
                err.flush();
            }
        });
    }

    /** Prints a line if one is due, and returns whether it was. */
    public boolean show(String line) {
        if (!isDue()) {
            return false;
        }
        lines.accept(line);
        printed = System.nanoTime();
        return true;
    }

    private boolean isDue() {
        return System.nanoTime() - printed >= PERIOD_NANOS;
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
        if (isDue()) {
            show(pass());
        }
    }

    @Override
    public void close() {
        endPass();
    }

    /** Prints the last line of a pass. */
    public void endPass() {
        if (bytes > 0) {
            lines.accept(pass());
        }
        bytes = 0;
    }

    private String pass() {
        double seconds = Math.max(1e-3, (last - start) / 1e9);
        return what + " " + Sizes.format(bytes) + ", " + Sizes.format((long) (bytes / seconds)) + "/s, "
                + Durations.format(Duration.ofNanos(last - start));
    }
}
