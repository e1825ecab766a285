package io.trivet.server.archive.run;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The archiver's two clocks, which tests replace. */
interface Clocks {
    Clocks SYSTEM = new Clocks() {
        @Override
        public Instant now() {
            return Instant.now().truncatedTo(ChronoUnit.MILLIS);
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    };

    /** The wall clock, in whole milliseconds. */
    Instant now();

    long nanoTime();

    default Duration since(long nanoTime) {
        return Duration.ofNanos(nanoTime() - nanoTime);
    }

    default boolean hasPassed(Duration time, long sinceNanoTime) {
        return since(sinceNanoTime).compareTo(time) >= 0;
    }
}
