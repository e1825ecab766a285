package io.trivet.server.http.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.Counter;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.http.message.Json;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the lines of the audit log on its own thread, in batches. A failed write is retried every second. Thread-safe;
 * only {@link #start} and {@link #close} block.
 */
public final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /** The limit for pending lines, about 50,000 of them. Further lines are dropped, and counted. */
    private static final long MAX_WAITING_BYTES = 16 << 20;

    /**
     * How long lines are batched when no request waits for them: waking a thread for each would cost more than the
     * line.
     */
    private static final Duration LINGER = Duration.ofMillis(10);

    /** How often lines are synced when no request waits for them, and how often a failed write is retried. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A write that takes longer counts as a disk failure. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final Scheduler scheduler;
    private final String nodeId;
    private final NodeConfig.Audit config;
    private final AuditFile file;
    private final Counter written;
    private final Counter dropped;
    private final Thread thread;

    /** Has a permit when there are lines. */
    private final Semaphore arrivals = new Semaphore(0);

    private volatile boolean failing;

    // The rest is guarded by this.
    private Batch waiting = new Batch();
    private long waitingBytes;
    private long missing;
    private boolean closed;

    /** Lines that are written together, and the future on which their requests wait. */
    private record Batch(List<byte[]> lines, CompletableFuture<Void> recorded) {
        Batch() {
            this(new ArrayList<>(), new CompletableFuture<>());
        }
    }

    private AuditLog(Scheduler scheduler, String nodeId, NodeConfig.Audit config, Metrics metrics) {
        this.scheduler = scheduler;
        this.nodeId = nodeId;
        this.config = config;
        this.file = new AuditFile(config.file(), config.maxBytes(), config.maxFiles());
        this.written = lines(metrics, "written");
        this.dropped = lines(metrics, "dropped");
        this.thread = Threads.named("trivet-audit").newThread(this::run);
        metrics.gauge(
                "trivet.audit.failing", "1 while the audit log cannot be written", this, log -> log.failing ? 1 : 0);
    }

    private static Counter lines(Metrics metrics, String result) {
        return metrics.counter("trivet.audit.lines", "Lines of the audit log", "result", result);
    }

    /** Opens the file. If that fails, logging starts as soon as it is possible. */
    public static AuditLog start(Scheduler scheduler, String nodeId, NodeConfig.Audit config, Metrics metrics) {
        AuditLog log = new AuditLog(scheduler, nodeId, config, metrics);
        log.write(new Batch(), true);
        log.thread.start();
        return log;
    }

    /** Whether requests must be refused, because the log is required and cannot record them now. */
    boolean isRefusing() {
        return config.isRequired() && (failing || isHalfFull());
    }

    /** Whether half of the buffer is used. The other half is for requests in flight. */
    private synchronized boolean isHalfFull() {
        return waitingBytes >= MAX_WAITING_BYTES / 2;
    }

    /** Whether reads are recorded. */
    boolean hasReads() {
        return config.hasReads();
    }

    /** Adds the line of a member's rejoin, which no client has requested. Returns false instead while it {@link #isRefusing}. */
    public boolean recordRejoin(String member) {
        if (isRefusing()) {
            return false;
        }
        append(List.of(Json.asciiLine(line().put("op", "rejoin").put("member", member))));
        return true;
    }

    /** Starts a line, with the time and the node. */
    ObjectNode line() {
        return Json.object().put("time", TIME.format(Instant.now())).put("node", nodeId);
    }

    /**
     * Adds lines.
     *
     * @return completes when the response may be sent: at once or, if the log is required, when the lines are on disk.
     *     In that case it fails if they could not be written, though they may be written later
     */
    synchronized CompletableFuture<Void> append(List<byte[]> lines) {
        if (closed || waitingBytes >= MAX_WAITING_BYTES) {
            if (missing == 0) {
                LOG.warn("the audit log loses lines: the disk is too slow for them; the file will say how many");
            }
            missing += lines.size();
            dropped.increment(lines.size());
            return config.isRequired()
                    ? CompletableFuture.failedFuture(new IOException("too many lines wait"))
                    : CompletableFuture.completedFuture(null);
        }
        if (waiting.lines.isEmpty()) {
            arrivals.release();
        }
        waiting.lines.addAll(lines);
        waitingBytes += bytes(lines);
        return config.isRequired() ? waiting.recorded : CompletableFuture.completedFuture(null);
    }

    private static long bytes(List<byte[]> lines) {
        return lines.stream().mapToLong(line -> line.length).sum();
    }

    private void run() {
        try {
            long synced = scheduler.nanoTime();
            for (Batch batch = next(); batch != null; batch = next()) {
                boolean isSyncDue = config.isRequired() || scheduler.nanoTime() - synced >= INTERVAL.toNanos();
                while (!write(batch, isSyncDue)) {
                    if (isClosed()) {
                        LOG.error("the last lines of the audit log are lost");
                        return;
                    }
                    Thread.sleep(INTERVAL.toMillis());
                }
                synced = isSyncDue ? scheduler.nanoTime() : synced;
            }
        } catch (InterruptedException e) {
            LOG.error("the audit log has ended", e);
        } finally {
            file.close();
        }
    }

    /**
     * Returns the pending lines; after a second without any, an empty batch, with which the file is synced; null once
     * the log is closed.
     */
    private @Nullable Batch next() throws InterruptedException {
        boolean hasLines = arrivals.tryAcquire(INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        if (hasLines && !config.isRequired()) {
            Thread.sleep(LINGER.toMillis());
        }
        return take();
    }

    private synchronized @Nullable Batch take() {
        if (missing > 0) {
            byte[] notice = Json.asciiLine(line().put("dropped", missing));
            waiting.lines.add(notice);
            waitingBytes += notice.length;
            missing = 0;
        }
        if (closed && waiting.lines.isEmpty()) {
            return null;
        }
        Batch batch = waiting;
        waiting = new Batch();
        return batch;
    }

    /** Returns false when the lines have to be written again. */
    private boolean write(Batch batch, boolean synced) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Deadline.after(WRITE_TIMEOUT, scheduler)
                .bound(done, () -> new IllegalStateException("the disk does not respond"))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        succeeded(batch);
                    } else {
                        failed(batch, failure);
                    }
                });
        try {
            file.append(batch.lines, synced);
        } catch (IOException e) {
            done.completeExceptionally(new IllegalStateException(Disk.reason(e), e));
            return false;
        }
        synchronized (this) {
            waitingBytes -= bytes(batch.lines);
        }
        written.increment(batch.lines.size());
        done.complete(null);
        return true;
    }

    private void succeeded(Batch batch) {
        synchronized (this) {
            if (failing) {
                LOG.info("the audit log {} is written again", config.file());
                failing = false;
                waiting = new Batch(waiting.lines, new CompletableFuture<>()); // the old future has failed already
            }
        }
        batch.recorded.complete(null);
    }

    /** Logs the failure once, and fails all requests that wait for their lines. */
    private void failed(Batch batch, Throwable failure) {
        CompletableFuture<Void> next;
        synchronized (this) {
            if (!failing) {
                LOG.error(
                        "the audit log {} cannot be written: {}; until it can, {}",
                        config.file(),
                        failure.getMessage(),
                        config.isRequired()
                                ? "requests that belong there are refused (audit.required)"
                                : "requests are served, and their lines wait in memory");
            }
            failing = true;
            next = waiting.recorded;
        }
        batch.recorded.completeExceptionally(failure);
        next.completeExceptionally(failure);
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Writes the pending lines, and stops the thread. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        arrivals.release();
        try {
            thread.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
