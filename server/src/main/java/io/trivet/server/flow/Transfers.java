package io.trivet.server.flow;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The accounts of one connection, and its transfers that wait for the client. Progress is measured for the whole
 * connection, as one of a thousand streams waits long for its turn. A connection that makes none has stalled, and its
 * transfers are aborted if another client needs its memory.
 *
 * <p>Transfers belong to the connection's thread. Any thread may use the rest.
 */
public final class Transfers {
    private static final long STALL_TICKS = ticks(FlowLimits.STALL_TIME);

    /** A connection, with its thread. */
    public interface Link extends Executor {
        /** Runs a task on the thread after a delay, and after the thread has polled its sockets once more. */
        void later(Duration time, Runnable task);

        /**
         * Writes what the socket accepts now. The socket reports itself writable only when a third of its buffer is
         * free, which takes long with a slow client.
         */
        void flush();

        /** Whether, since the last call, the node has left input unread that the client's progress may depend on. */
        boolean isNodeBehind();
    }

    /** Why the node stops waiting for a client. */
    public enum Reason {
        /** The connection has stalled, and others need its memory. */
        STALLED,
        /** The connection has made no progress for {@link Timeouts#body}. */
        LATE
    }

    /**
     * How long a connection may make no progress.
     *
     * @param body while its client has to send
     * @param queue while a reservation waits for which the client has given no deadline
     */
    public record Timeouts(Duration body, Duration queue) {}

    final NodeMemory memory;
    final Pool.Account requests;
    final Pool.Account transactions;

    private final Pool.Account responses;
    private final Quota lasting;
    private final Scheduler scheduler;
    private final Timeouts timeouts;
    private final Link link;
    private final Set<Transfer> open = new LinkedHashSet<>();

    private boolean isTicking;
    private long ticks;
    private long movedBytes;

    /** When the connection last made progress, in ticks and by the scheduler's clock. */
    private long progressTick;

    private volatile long progressNanos;

    public Transfers(Scheduler scheduler, NodeMemory memory, Timeouts timeouts, Link link) {
        this.scheduler = scheduler;
        this.memory = memory;
        this.timeouts = timeouts;
        this.link = link;
        this.requests = memory.requests.new Account();
        this.transactions = memory.transactions.new Account();
        this.responses = memory.responses().new Account();
        this.lasting = memory.lasting().part();
        this.progressNanos = scheduler.nanoTime();
    }

    private static long ticks(Duration time) {
        return time.dividedBy(FlowLimits.TICK);
    }

    public Pool.Account responses() {
        return responses;
    }

    /** The part of {@link NodeMemory#lasting} for this connection's streams, watches and waiters. */
    public Quota lasting() {
        return lasting;
    }

    /** How much memory closing the connection would free. One small request does not count, as it is about to complete. */
    public long heldBytes() {
        long inPools = requests.held() + transactions.held() + responses.held();
        return lasting.used() + (memory.requests.isSmall(inPools) ? 0 : inPools);
    }

    /**
     * Queues for the memory of a response that has begun, and so has no deadline.
     *
     * @param granted runs later on the connection's thread, also if the reservation was closed meanwhile
     */
    public Pool.Reservation reserveResponse(long bytes, Consumer<Pool.Reservation> granted) {
        return responses.reserve(bytes, held -> link.execute(() -> granted.accept(held)));
    }

    /** How many bytes the transfers have moved while they were open. */
    public long movedBytes() {
        return movedBytes;
    }

    /** Reserves memory of one of this connection's accounts for a request. Returns null if it would have to wait. */
    Pool.@Nullable Reservation tryReserve(Pool.Account account, long bytes) {
        return isRefused(account, bytes) ? null : account.tryReserve(bytes);
    }

    private boolean isRefused(Pool.Account account, long bytes) {
        return memory.isHeapFull() && !account.pool().isSmall(bytes);
    }

    /**
     * Queues a reservation of one of this connection's accounts. The result completes on the connection's thread. A
     * caller that completes it first cancels the reservation.
     *
     * @param deadline the time that the client has given; without one, the wait lasts while the connection makes progress
     * @return null on timeout, and at once for a large reservation while the heap is full
     */
    CompletableFuture<Pool.@Nullable Reservation> await(Pool.Account account, long bytes, @Nullable Duration deadline) {
        CompletableFuture<Pool.@Nullable Reservation> result = new CompletableFuture<>();
        if (isRefused(account, bytes)) {
            result.complete(null);
            return result;
        }
        Pool.Reservation reservation = account.reserve(bytes, held -> link.execute(() -> result.complete(held)));
        result.whenComplete((held, failure) -> {
            if (held == null) {
                reservation.close();
            }
        });
        expire(result, scheduler.nanoTime(), deadline);
        return result;
    }

    private void expire(CompletableFuture<Pool.@Nullable Reservation> wait, long since, @Nullable Duration deadline) {
        long end = since + (deadline == null ? timeouts.queue() : deadline).toNanos();
        Scheduler.Timeout timeout = scheduler.at(end, () -> {
            if (deadline == null && progressNanos - since > 0) {
                expire(wait, progressNanos, null);
            } else {
                link.execute(() -> wait.complete(null));
            }
        });
        wait.whenComplete((held, failure) -> timeout.cancel());
    }

    private void tickLater() {
        if (!isTicking && !open.isEmpty()) {
            isTicking = true;
            link.later(FlowLimits.TICK, this::tick);
        }
    }

    private void tick() {
        isTicking = false;
        ticks += link.isNodeBehind() ? 0 : 1;
        link.flush();
        List.copyOf(open).forEach(Transfer::tick);
        for (Transfer transfer : List.copyOf(open)) {
            long idle = transfer.idleTicks();
            if (transfer.isUpload && idle > ticks(timeouts.body())) {
                transfer.giveUp(Reason.LATE);
            } else if (idle > STALL_TICKS && transfer.isInTheWay()) {
                memory.warnOfStall(transfer.isUpload);
                transfer.giveUp(Reason.STALLED);
            }
        }
        tickLater();
    }

    /** A body or response. It is open while it waits for the client, and not while the client waits for the node. */
    public abstract class Transfer {
        private final boolean isUpload;
        private final @Nullable RequestMemory request;
        private long openedTick;

        /** @param request null for a message of a stream */
        protected Transfer(boolean isUpload, @Nullable RequestMemory request) {
            this.request = request;
            this.isUpload = isUpload;
        }

        /** Aborts the transfer and frees its memory. */
        protected abstract void abort(Reason reason);

        /** Runs once a tick while the transfer is open. */
        protected void tick() {}

        /** Does nothing if it is open already. */
        public final void open() {
            if (open.add(this)) {
                openedTick = ticks;
                tickLater();
            }
        }

        public final void close() {
            open.remove(this);
        }

        public final void moved(long bytes) {
            if (open.contains(this)) {
                long before = movedBytes;
                movedBytes += bytes;
                if (movedBytes / FlowLimits.SMALL_BYTES > before / FlowLimits.SMALL_BYTES) {
                    progressTick = ticks;
                    progressNanos = scheduler.nanoTime();
                }
            }
        }

        private long idleTicks() {
            return ticks - Math.max(openedTick, progressTick);
        }

        /**
         * Whether the transfer holds memory that others need. A request cannot wait for buffers, so they count as
         * needed once half of them are taken. A request that only waits for its response to be read steps aside first.
         */
        boolean isInTheWay() {
            if (isUpload ? memory.buffers.used() > memory.buffers.limit() / 2 : responses.holdsUpOthers()) {
                return true;
            }
            return request != null
                    && request.holdsUpOthers()
                    && (isUpload || !request.tryStay(Stay.Reason.STEPS_ASIDE));
        }

        private void giveUp(Reason reason) {
            if (open.remove(this)) {
                abort(reason);
            }
        }
    }

    /** Counts a partly received message of a stream. Such messages are short, so they need no reservation. */
    public abstract class UnfinishedMessage extends Transfer {
        private long bytes;

        protected UnfinishedMessage() {
            super(true, null);
        }

        /** Sets how much memory the message takes so far. Returns false if the buffers have no room for it. */
        public final boolean holds(long size) {
            if (size > bytes && !memory.buffers.tryTake(size - bytes)) {
                return false;
            }
            bytes = Math.max(bytes, size);
            open();
            return true;
        }

        /** Frees the memory, as the message is complete or its stream has closed. */
        public final void finished() {
            close();
            memory.buffers.release(bytes);
            bytes = 0;
        }
    }
}
