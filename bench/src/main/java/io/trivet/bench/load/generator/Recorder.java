package io.trivet.bench.load.generator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Records the results of calls. Times are nanoseconds since the run began. Latencies and errors cover all calls that
 * were due in the run, even if they completed after its end. The throughput and the seconds cover the calls that
 * completed in it. Used only by the event loop thread.
 */
final class Recorder {

    private static final long SECOND = 1_000_000_000L;
    private static final long RESOLUTION_NANOS = 1_000;
    private static final long MAX_NANOS = 3_600 * SECOND;
    private static final int DIGITS = 3;

    private final long end;
    private final Consumer<Second> progress;
    private final Map<Kind, Histogram> latencies = new EnumMap<>(Kind.class);
    private final Map<String, Long> errors = new TreeMap<>();
    private final List<Second> seconds = new ArrayList<>();
    private final Histogram second = histogram();
    private long secondErrors;
    private long responses;
    private long unsent;

    /** @param length how long calls are sent */
    Recorder(Duration length, Consumer<Second> progress) {
        this.end = length.toNanos();
        this.progress = progress;
    }

    static Histogram histogram() {
        return new Histogram(RESOLUTION_NANOS, MAX_NANOS, DIGITS);
    }

    /** Returns the time after which no call is sent. */
    long end() {
        return end;
    }

    void succeeded(Kind kind, long due, long now) {
        long took = Math.min(MAX_NANOS, now - due);
        second.recordValue(took);
        if (now < end) {
            responses++;
        }
        latencies.computeIfAbsent(kind, any -> histogram()).recordValue(took);
    }

    void failed(String code) {
        secondErrors++;
        errors.merge(code, 1L, Long::sum);
    }

    /** A call was due, but there was no time left to send it. Its latency is at least the time that it has waited. */
    void unsent(Kind kind, long due) {
        unsent++;
        latencies.computeIfAbsent(kind, any -> histogram()).recordValue(Math.min(MAX_NANOS, end - due));
    }

    /** Adds the last second to the timeline. Called every second. */
    void closeSecond(long now) {
        if (now > end + SECOND / 2) {
            return;
        }
        Second closed = new Second(
                now / 1e9,
                second.getTotalCount(),
                secondErrors,
                second.getValueAtPercentile(50) / 1e6,
                second.getValueAtPercentile(99) / 1e6,
                second.getMaxValue() / 1e6);
        second.reset();
        secondErrors = 0;
        seconds.add(closed);
        progress.accept(closed);
    }

    /** Returns the results. The last call must have completed. */
    LoadResult result(long now) {
        double measured = Math.min(now, end) / 1e9;
        return new LoadResult(measured, responses, latencies, errors, unsent, seconds);
    }
}
