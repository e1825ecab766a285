package io.trivet.server.cli.process;

import io.trivet.server.concurrent.Threads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A node's standard error, buffered and written by a dedicated thread. It may go to a disk that hangs, or to a pipe
 * that is not read, and no thread that logs may block on that. Output that does not fit into the queue is dropped, and
 * counted. Thread-safe.
 */
public final class LogOutput extends OutputStream {

    private static final int MAX_QUEUED_BYTES = 1 << 20;
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private final OutputStream target;
    private ByteArrayOutputStream queued = new ByteArrayOutputStream();
    private long droppedBytes;

    /** A latch that is open while no output is pending. */
    private CountDownLatch written = new CountDownLatch(0);

    LogOutput(OutputStream target) {
        this.target = target;
        Threads.named("trivet-log-output").newThread(this::copy).start();
    }

    /** Replaces this process's standard error. Logback's console appenders look that up for each line. */
    public static LogOutput install() {
        LogOutput output = new LogOutput(System.err);
        System.setErr(new PrintStream(output, false, Charset.defaultCharset()));
        return output;
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (droppedBytes > 0 || queued.size() + length > MAX_QUEUED_BYTES) {
            droppedBytes += length;
        } else {
            queued.write(bytes, offset, length);
        }
        if (written.getCount() == 0) {
            written = new CountDownLatch(1);
        }
        notifyAll();
    }

    /** Waits up to two seconds until all output is written. Call it before the process exits. */
    public void drain() {
        try {
            written().await(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized CountDownLatch written() {
        return written;
    }

    private boolean hasMore() {
        return queued.size() > 0 || droppedBytes > 0;
    }

    private void copy() {
        try {
            while (true) {
                next().writeTo(target);
                target.flush();
            }
        } catch (IOException | InterruptedException e) {
            return; // there is nowhere to say so
        }
    }

    private synchronized ByteArrayOutputStream next() throws InterruptedException {
        while (!hasMore()) {
            written.countDown();
            wait();
        }
        ByteArrayOutputStream next = queued;
        queued = new ByteArrayOutputStream();
        if (droppedBytes > 0) {
            String line = Instant.now().truncatedTo(ChronoUnit.MILLIS) + " WARN  LogOutput - " + droppedBytes
                    + " bytes of this log were dropped, as standard error took nothing" + System.lineSeparator();
            next.writeBytes(line.getBytes(StandardCharsets.US_ASCII));
            droppedBytes = 0;
        }
        return next;
    }
}
