package io.trivet.server.http;

import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.Quota;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.TransferMemory;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Pauses long gRPC requests until there is memory for them, as etcd's clients do not repeat a refused write. Each request is handled on its
 * connection's I/O thread.
 */
final class LongMessages {
    /** What a client can send of a paused request: the first frame, and one window. */
    static final int PAUSED_BYTES = TransferMemory.SHORT_BYTES;

    /** Of the long messages that are arriving on a connection. They share its bandwidth, so more at once would only hold memory longer. */
    private static final AttachmentKey<Quota> ARRIVING = AttachmentKey.create(Quota.class);

    /** A queue would take all memory that becomes free, and leave none to the bodies that cannot wait. */
    private static final Duration RETRY = Duration.ofMillis(50);

    private final Quota openRequests;
    private final long bytesPerConnection;
    private final Duration timeout;

    /** @param timeout how long a message may wait */
    LongMessages(MemoryBudget budget, Duration timeout) {
        this.openRequests = budget.openRequests();
        this.bytesPerConnection = budget.transferBytes() / 4;
        this.timeout = timeout;
    }

    Duration timeout() {
        return timeout;
    }

    /**
     * Returns null if the message is short, or its protocol cannot pause it.
     *
     * @param takeMemory tries to reserve the message's bytes
     */
    @Nullable Turn pause(HttpServerExchange exchange, int bytes, BooleanSupplier takeMemory) {
        IntConsumer resume = bytes > PAUSED_BYTES ? ClientConnection.pauseRequest(exchange) : null;
        if (resume == null) {
            return null;
        }
        openRequests.take(PAUSED_BYTES);
        return new Turn(exchange, bytes, takeMemory, resume);
    }

    private Quota arriving(HttpServerExchange exchange) {
        Quota own = exchange.getConnection().getAttachment(ARRIVING);
        if (own == null) {
            own = new Quota(bytesPerConnection);
            exchange.getConnection().putAttachment(ARRIVING, own);
        }
        return own;
    }

    /** Of one message, from its pause until it has arrived. */
    final class Turn {
        private final HttpServerExchange exchange;
        private final int bytes;
        private final BooleanSupplier takeMemory;
        private final IntConsumer resume;
        private boolean isPaused = true;
        private boolean isArriving;

        private Turn(HttpServerExchange exchange, int bytes, BooleanSupplier takeMemory, IntConsumer resume) {
            this.exchange = exchange;
            this.bytes = bytes;
            this.takeMemory = takeMemory;
            this.resume = resume;
        }

        boolean isPaused() {
            return isPaused;
        }

        /**
         * Resumes the message once it has its memory. Returns false if too many wait already.
         *
         * @param resumed runs if the message had to wait
         */
        boolean await(Runnable resumed) {
            if (tryTake()) {
                return true;
            } else if (!openRequests.hasSpare(0)) {
                return false;
            }
            retry(resumed);
            return true;
        }

        private void retry(Runnable resumed) {
            IoThreads.after(exchange.getIoThread(), RETRY, () -> {
                if (!isPaused || exchange.isComplete()) {
                    end();
                } else if (tryTake()) {
                    resumed.run();
                } else {
                    retry(resumed);
                }
            });
        }

        private boolean tryTake() {
            Quota own = arriving(exchange);
            if (own.free() <= 0 || !takeMemory.getAsBoolean()) {
                return false;
            }
            own.take(bytes);
            isArriving = true;
            resume();
            return true;
        }

        private void resume() {
            if (isPaused) {
                isPaused = false;
                openRequests.giveBack(PAUSED_BYTES);
                resume.accept(bytes); // all of it, or each 32 KiB would take a round trip
            }
        }

        /** The message has arrived, or is given up. May be called again. */
        void end() {
            resume();
            if (isArriving) {
                isArriving = false;
                arriving(exchange).giveBack(bytes);
            }
        }
    }
}
