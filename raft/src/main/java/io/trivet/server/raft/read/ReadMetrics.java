package io.trivet.server.raft.read;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.util.concurrent.TimeUnit;

/** Read-index rounds, and followers' requests for the read index. Thread-safe. */
final class ReadMetrics {
    private final Timer confirmed;
    private final Timer failed;
    private final Counter servedAtOnce;
    private final Counter servedByRound;

    ReadMetrics(Metrics metrics) {
        confirmed = round(metrics, "confirmed");
        failed = round(metrics, "failed");
        servedAtOnce = questions(metrics, "none");
        servedByRound = questions(metrics, "round");
    }

    private static Timer round(Metrics metrics, String result) {
        return metrics.timer("trivet.read.round", "Read-index rounds that this node began", "result", result);
    }

    private static Counter questions(Metrics metrics, String took) {
        return metrics.counter(
                "trivet.read.questions",
                "Followers' requests for the read index that this node served as their leader",
                "took",
                took);
    }

    /** Wraps a round so that it is timed. */
    public ReadBarrier.Round timed(Scheduler scheduler, ReadBarrier.Round round) {
        return done -> {
            long begun = scheduler.nanoTime();
            round.start(result -> {
                Timer timer = result == Result.CONFIRMED ? confirmed : failed;
                timer.record(scheduler.nanoTime() - begun, TimeUnit.NANOSECONDS);
                done.accept(result);
            });
        };
    }

    /** @param atOnce whether the request itself confirmed the leadership, so that no round was needed */
    void asked(boolean atOnce) {
        (atOnce ? servedAtOnce : servedByRound).increment();
    }
}
