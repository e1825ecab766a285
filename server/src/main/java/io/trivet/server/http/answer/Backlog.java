package io.trivet.server.http.answer;

import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.AttachmentKey;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioIoThread;

/**
 * What the client of one connection has not read yet. It counts that in the {@link ResponseMemory}, and cuts responses off when their client has
 * stopped reading and others wait. Progress is that of the whole connection: one of a thousand streams waits long for its turn. Time is counted in
 * checks, so a pause of this node is not held against a client. The account is for any thread, the rest for the connection's I/O thread.
 */
public final class Backlog {
    private static final AttachmentKey<Backlog> KEY = AttachmentKey.create(Backlog.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** A client has stalled if it has not read {@link #PROGRESS_BYTES} within so many checks. */
    private static final int STALLED_CHECKS = 5;

    private static final int PROGRESS_BYTES = 128 << 10;

    /** After so many checks a stream has stalled by itself, although its client reads others. */
    private static final int ABANDONED_CHECKS = 20;

    /** What Undertow holds for a waiting stream of HTTP/2: a buffer for a frame, and one for its header. */
    private static final int STREAM_BYTES = 32 << 10;

    final ResponseMemory.Account account;

    /** What each response takes beside its content. */
    final int overhead;

    private final ResponseMemory memory;
    private final XnioIoThread thread;
    private final Set<Entry> unread = new LinkedHashSet<>();
    private boolean isChecking;
    private long checks;
    private long sentBytes;

    /** The check before the last progress, and what was sent until that. */
    private long progressedAt;

    private long progressedBytes;

    private Backlog(ResponseMemory memory, XnioIoThread thread, int overhead) {
        this.memory = memory;
        this.account = memory.new Account();
        this.thread = thread;
        this.overhead = overhead;
    }

    /** Over HTTP/1 each call returns a new one, as there is one response at a time. Over HTTP/2 the first call must be on the I/O thread. */
    static Backlog of(HttpServerExchange exchange, ResponseMemory memory) {
        ServerConnection connection = exchange.getConnection();
        if (connection instanceof HttpServerConnection) {
            return new Backlog(memory, exchange.getIoThread(), 0);
        }
        Backlog known = connection.getAttachment(KEY);
        if (known != null && known.memory.equals(memory)) {
            return known;
        }
        Backlog backlog = new Backlog(memory, exchange.getIoThread(), STREAM_BYTES);
        if (known == null) { // otherwise this one is for a backup
            connection.putAttachment(KEY, backlog);
        }
        return backlog;
    }

    /** Whether so many bytes of content may be written now. */
    boolean hasRoom(long bytes, boolean isPart) {
        return (bytes <= ResponseMemory.TINY_BYTES && (overhead == 0 || account.isEmpty()))
                || account.hasRoom(bytes + overhead, isPart);
    }

    /**
     * Queues for the memory of so many bytes of content.
     *
     * @param granted runs later, on the I/O thread
     */
    ResponseMemory.Share await(long bytes, boolean isPart, Runnable granted) {
        return account.await(bytes + overhead, isPart, () -> {
            try {
                thread.execute(granted);
            } catch (RejectedExecutionException e) {
                // the node stops, and the connection has ended with its thread
            }
        });
    }

    /** Of all its responses. */
    long sentBytes() {
        return sentBytes;
    }

    boolean hasStalled() {
        return !unread.isEmpty() && checks - progressedAt >= STALLED_CHECKS;
    }

    private void checkLater() {
        if (!isChecking && !unread.isEmpty()) {
            isChecking = true;
            IoThreads.after(thread, CHECK_INTERVAL, this::check);
        }
    }

    private void check() {
        isChecking = false;
        checks++;
        checkLater();
        List<Entry> entries = List.copyOf(unread);
        if (overhead > 0 && !entries.isEmpty()) {
            ClientConnection.tryWrite(entries.get(0).exchange);
        }
        for (Entry entry : entries) {
            entry.retry.run();
            boolean isCancelled = entry.isCancelled();
            if (isCancelled || entry.isInTheWay()) {
                if (!isCancelled) {
                    memory.logCutOff();
                }
                entry.hold(0);
                entry.cutOff.run();
            }
        }
    }

    /** One response of the connection. */
    public final class Entry {
        private final HttpServerExchange exchange;
        private final boolean isPart;
        private final Runnable retry;
        private final Runnable cutOff;
        private ResponseMemory.@Nullable Share share;
        private long heldAt;
        private long sentAt;

        /** @param retry tries to send more: a socket tells of room only when a third of its buffer is free, which takes a slow client long */
        public Entry(HttpServerExchange exchange, boolean isPart, Runnable retry, Runnable cutOff) {
            this.exchange = exchange;
            this.isPart = isPart;
            this.retry = retry;
            this.cutOff = cutOff;
        }

        /** Sets how much memory waits for the client. */
        public void hold(long bytes) {
            if (share == null && bytes > 0) {
                share = account.take(bytes, isPart);
                heldAt = checks;
                sentAt = checks;
                progressedAt = unread.isEmpty() ? checks : progressedAt;
                unread.add(this);
                checkLater();
            } else if (share != null && bytes == 0) {
                share.giveBack();
                share = null;
                unread.remove(this);
            } else if (share != null && bytes != share.bytes()) {
                share.resize(bytes);
            }
        }

        boolean isHeld() {
            return share != null;
        }

        public void sent(int bytes) {
            sentAt = checks;
            sentBytes += bytes;
            if (sentBytes - progressedBytes >= PROGRESS_BYTES) {
                progressedBytes = sentBytes;
                progressedAt = checks;
            }
        }

        /** Undertow does not report the reset of a stream whose frame waits for a window. */
        private boolean isCancelled() {
            return share != null && checks - sentAt > 1 && ClientConnection.isStreamClosed(exchange);
        }

        /** A stream gives way to its own connection only if the client has closed its window, and so may want the others. */
        private boolean isInTheWay() {
            if (share == null || checks - heldAt < STALLED_CHECKS) {
                return false;
            } else if (hasStalled() && memory.isShort()) {
                return true;
            }
            return checks - sentAt >= (hasStalled() ? STALLED_CHECKS : ABANDONED_CHECKS)
                    && (account.hasWaiting() || memory.isShort())
                    && ClientConnection.isWindowClosed(exchange);
        }
    }
}
