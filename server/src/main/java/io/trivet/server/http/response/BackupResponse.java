package io.trivet.server.http.response;

import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.service.BackupService.Backup;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a backup. The backup's thread writes the file to this stream, which hands each buffer to the connection's I/O
 * thread and blocks until the client has accepted it. The response is aborted when the request's token expires, or is
 * revoked or changed.
 */
public final class BackupResponse extends OutputStream implements ResponseWriter.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(BackupResponse.class);

    private final HttpServerExchange exchange;
    private final Authorization authorization;
    private final ResponseWriter writer;

    /** The latch on which the backup's thread waits. Used on the I/O thread. */
    private CountDownLatch pending = new CountDownLatch(0);

    private BackupResponse(HttpServerExchange exchange, Authorization authorization, ResponseLimits limits) {
        this.exchange = exchange;
        this.authorization = authorization;
        this.writer = new ResponseWriter(exchange, limits, FlowLimits.MIN_RATE, this);
    }

    /** Writes a backup in some format, on the backup's thread. */
    public interface Format {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Returns the backup, or closes it and throws if the token is no longer valid, or not confirmed. The check is local,
     * as the cluster may have no quorum.
     */
    public static Backup allowed(Backup backup, Authorization authorization) {
        try {
            authorization.requireCurrent();
            authorization.requireConfirmed();
        } catch (FailureException e) {
            backup.close();
            throw e;
        }
        return backup;
    }

    /** Starts to send a backup, and closes it afterwards. May be called on any thread. */
    public static void send(
            HttpServerExchange exchange,
            Backup backup,
            Format format,
            Authorization authorization,
            ResponseLimits limits) {
        BackupResponse response = new BackupResponse(exchange, authorization, limits);
        try {
            backup.thread().execute(() -> response.copy(backup, format));
        } catch (RejectedExecutionException e) { // the node is stopping
            response.abort();
        }
    }

    private void copy(Backup backup, Format format) {
        try {
            try (backup) {
                format.writeTo(this);
            }
            await(writer::end);
        } catch (IOException e) {
            LOG.info("the response to {} ended early: {}", exchange.getRequestPath(), e.getMessage());
            abort();
        } catch (RuntimeException | Error e) {
            LOG.error("the response to {} was aborted: {}", exchange.getRequestPath(), e.getMessage(), e);
            abort();
        }
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!authorization.isCurrent()) {
            throw new IOException("the token has expired, or was revoked or changed");
        }
        await(() -> {
            if (writer.write(ByteBuffer.wrap(bytes, offset, length))) {
                onWritable();
            }
        });
    }

    /** Runs a step of the writer on the I/O thread, and blocks until the client has accepted what it wrote. */
    private void await(Runnable step) throws IOException {
        requireOpen(); // a writer that has failed would never call back
        CountDownLatch done = new CountDownLatch(1);
        Threads.execute(exchange.getIoThread(), () -> {
            pending = done;
            step.run();
        });
        try {
            done.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node stops");
        }
        requireOpen();
    }

    private void requireOpen() throws IOException {
        Exception failure = writer.failure();
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public void onWritable() {
        writer.pause();
        pending.countDown();
    }

    /** Aborting would free little: a node sends one backup at a time, from one buffer. */
    @Override
    public boolean abortFreesMemory() {
        return false;
    }

    @Override
    public void ended() {
        pending.countDown();
    }

    private void abort() {
        Threads.execute(exchange.getIoThread(), writer::abort);
    }
}
