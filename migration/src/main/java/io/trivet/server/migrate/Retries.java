package io.trivet.server.migrate;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides whether a command retries after a failure. */
final class Retries {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final MigrationReport report;
    private final @Nullable Duration timeout;
    private boolean isFailing;
    private long failingSince;

    /** @param timeout how long to keep retrying without a success; null for no limit */
    Retries(MigrationReport report, @Nullable Duration timeout) {
        this.report = report;
        this.timeout = timeout;
    }

    void succeeded() {
        isFailing = false;
    }

    /** Returns after a pause if the failure may be retried, and otherwise throws it. */
    void after(CallException failure) throws CallException, InterruptedException {
        failingSince = isFailing ? failingSince : System.nanoTime();
        isFailing = true;
        if (failure.isFinal() || (timeout != null && System.nanoTime() - failingSince > timeout.toNanos())) {
            throw failure;
        }
        report.warn(failure.getMessage() + "; trying again");
        Thread.sleep(PAUSE.toMillis());
    }
}
