package io.trivet.server.cli.transfer;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A progress line on a terminal, which is updated in place. */
final class Progress {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final String ERASE = "\r\u001b[K";

    private final PrintWriter err;
    private final boolean isSeen;
    private long shownNanos = System.nanoTime();
    private boolean isShown;

    /** @param isSeen whether the output is a terminal; otherwise nothing is written */
    Progress(PrintWriter err, boolean isSeen) {
        this.err = err;
        this.isSeen = isSeen;
    }

    /** @param total 0 if unknown */
    void show(long done, long total) {
        if (isSeen && System.nanoTime() - shownNanos > PERIOD_NANOS) {
            shownNanos = System.nanoTime();
            isShown = true;
            err.print(ERASE + done + (total == 0 ? "" : String.format(Locale.ROOT, " of %d", total)) + " records");
            err.flush();
        }
    }

    /** Erases the line, so that other output can be printed. */
    void clear() {
        if (isShown) {
            isShown = false;
            err.print(ERASE);
            err.flush();
        }
    }
}
