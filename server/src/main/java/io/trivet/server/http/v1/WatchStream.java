package io.trivet.server.http.v1;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.http.response.MessageSender;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.http.response.Sender;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;
import org.xnio.XnioIoThread;

/**
 * Sends a watch to its client: the changes, and a progress message after a while without any. Runs on the connection's
 * I/O thread.
 */
final class WatchStream implements Sender.Source {
    /** How long a failed watch waits for its client to read the rest of a message before it is aborted. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(1);

    private static final byte[] NOTHING = {};

    private final Scheduler scheduler;
    private final XnioIoThread thread;
    private final Watch watch;
    private final WatchMessages messages;
    private final Duration progressInterval;
    private final MessageSender sender;

    private boolean hasBegun;

    private long sentAt;

    /** Set while there is nothing to send. */
    private XnioExecutor.@Nullable Key timer;

    /** @param progressInterval the longest time without a message */
    WatchStream(
            HttpServerExchange exchange,
            Watch watch,
            WatchMessages messages,
            ResponseLimits limits,
            Duration progressInterval) {
        this.scheduler = limits.scheduler();
        this.thread = exchange.getIoThread();
        this.watch = watch;
        this.messages = messages;
        this.progressInterval = progressInterval;
        this.sender = new MessageSender(exchange, limits, this);
        this.sentAt = scheduler.nanoTime();
    }

    /** Starts the body of a response. May be called on any thread. */
    void start() {
        sender.start();
    }

    @Override
    public byte @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            return NOTHING; // the client gets the headers before there is a change
        }
        byte[] next = messages.next(this::ready, (set, bytes) -> sender.reserve(bytes));
        if (next == null) {
            next = progress();
        }
        if (next != null && next.length > 0) {
            sentAt = scheduler.nanoTime();
        }
        return next;
    }

    /** Called when the watch has a message again, or has failed. May run on any thread. */
    private void ready() {
        sender.wake();
        if (watch.hasFailed()) {
            sender.abortAfter(ABORT_TIMEOUT);
        }
    }

    /** Returns a progress message if the client was sent nothing for a while; otherwise null. */
    private byte @Nullable [] progress() {
        Duration left = progressInterval.minusNanos(scheduler.nanoTime() - sentAt);
        if (left.toMillis() <= 0) {
            return messages.progress();
        }
        if (timer == null) {
            timer = IoThreads.after(thread, left, () -> {
                timer = null;
                sender.wake();
            });
        }
        return null;
    }

    @Override
    public boolean hasEnded() {
        return messages.hasEnded();
    }

    @Override
    public void closed() {
        if (timer != null) {
            timer.remove();
        }
        watch.close();
    }
}
