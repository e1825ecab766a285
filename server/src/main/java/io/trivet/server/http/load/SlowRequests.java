package io.trivet.server.http.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ImmutableList;
import io.trivet.server.concurrent.Scheduler;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs slow requests, on a thread of its own: when all requests are slow, the log may be on the same disk. It logs at
 * most {@link #LINES} per second, and then the number of the others. It keeps the last {@link #KEPT} of those that it
 * has logged. Thread-safe; no method blocks.
 */
final class SlowRequests {
    static final int LINES = 10;
    static final int KEPT = 20;

    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);
    private static final long SECOND = 1_000_000_000;

    private final Scheduler scheduler;
    private final Consumer<String> log;
    private final Executor writer;

    /** Only their JSON, which is short. A request's subject can have megabytes, for which nothing is reserved any more. */
    private final Queue<JsonNode> last = EvictingQueue.create(KEPT);

    private long second;
    private int lines;
    private int others;

    SlowRequests(Scheduler scheduler) {
        this(scheduler, LOG::warn);
    }

    /** @param log writes a line, and may block */
    SlowRequests(Scheduler scheduler, Consumer<String> log) {
        this.scheduler = scheduler;
        this.log = log;
        this.writer = scheduler.pool("trivet-slow-requests", 1, 10 * LINES);
        this.second = scheduler.nanoTime();
    }

    /** @param request called only if the request is logged */
    synchronized void add(Supplier<SlowRequest> request) {
        long now = scheduler.nanoTime();
        if (now - second >= SECOND) {
            second = now;
            lines = 0;
        }
        if (lines++ < LINES && write(keep(request.get()).line())) { // a line that the log rejects has its cost too
            return;
        }
        if (others++ == 0) {
            scheduler.at(now + SECOND, this::logOthers);
        }
    }

    private SlowRequest keep(SlowRequest request) {
        last.add(request.json());
        return request;
    }

    /** The requests that were logged last, newest first. The caller must not change them. */
    synchronized List<JsonNode> last() {
        return ImmutableList.copyOf(last).reverse();
    }

    private boolean write(String line) {
        try {
            writer.execute(() -> log.accept(line));
            return true;
        } catch (RejectedExecutionException e) { // the log accepts no lines
            return false;
        }
    }

    private synchronized void logOthers() {
        if (write("slow requests without a line: " + others)) {
            others = 0;
        } else {
            scheduler.at(scheduler.nanoTime() + SECOND, this::logOthers);
        }
    }
}
