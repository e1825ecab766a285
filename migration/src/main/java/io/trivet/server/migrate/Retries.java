package io.trivet.server.migrate;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides whether a command retries after a failure. */
final class Retries {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Screen screen;
    private final @Nullable Duration patience;
    private boolean isFailing;
    private long failingSince;

    /** @param patience how long to keep retrying without a success; null for no limit */
    Retries(Screen screen, @Nullable Duration patience) {
        this.screen = screen;
        this.patience = patience;
    }

    void succeeded() {
        isFailing = false;
    }

    /** Returns after a pause if the failure may be retried, and otherwise throws it. */
    void after(CallException failure) throws CallException, InterruptedException {
        failingSince = isFailing ? failingSince : System.nanoTime();
        isFailing = true;
        if (failure.isFinal() || (patience != null && System.nanoTime() - failingSince > patience.toNanos())) {
            throw failure;
        }
        screen.warn(failure.getMessage() + "; trying again");
        Thread.sleep(PAUSE.toMillis());
    }
}
