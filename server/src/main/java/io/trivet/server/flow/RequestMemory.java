package io.trivet.server.flow;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * All memory of one request. The request is counted in one place at a time:
 *
 * <ol>
 *   <li>The bytes received so far count in {@link NodeMemory#buffers}, until the request has its reservation.
 *   <li>The reservation is held until both the work and the exchange have completed. A write continues after its client
 *       has left.
 *   <li>A stream or waiter moves on to a {@link Stay}.
 * </ol>
 *
 * <p>Its response has a reservation of its own, until that is handed to the writer. Thread-safe.
 */
public final class RequestMemory {
    /** The client of a request. It is called only if the request has to wait, and on the connection's thread. */
    public interface Client {
        /** How long the client waits for memory; null if it has given no deadline. */
        @Nullable Duration deadline();

        /** Completes when the client has left. */
        CompletableFuture<Void> departure();
    }

    private final Transfers connection;
    private final NodeMemory memory;
    private final long headBytes;
    private final Client client;

    private long bodyBytes;
    private long copyBytes;
    private long bufferedBytes;

    /** The reservation with which a long head has arrived, until the request has its own. */
    private Pool.@Nullable Reservation head;

    private Pool.@Nullable Reservation request;
    private Pool.@Nullable Reservation transaction;
    private Pool.@Nullable Reservation response;
    private volatile @Nullable CompletableFuture<Pool.@Nullable Reservation> wait;

    /** Null unless the request is long-lived. */
    private @Nullable Stay stay;

    private boolean isGrowing;
    private boolean isWorking;
    private boolean isExchangeComplete;

    /** @param headBytes see {@link FlowLimits#headBytes} */
    public RequestMemory(Transfers connection, long headBytes, Client client) {
        this.headBytes = headBytes;
        this.connection = connection;
        this.memory = connection.memory;
        this.client = client;
    }

    /** Takes over the reservation of a {@link HeadMemory}. */
    synchronized void adopt(Pool.Reservation ofHead) {
        head = ofHead;
    }

    /**
     * Counts a request that has no reservation yet. Returns false if the buffers are full.
     *
     * @param arrived the memory of the body's bytes received so far
     * @param expected the length of the body, as far as it is known
     */
    public synchronized boolean buffer(long arrived, long expected) {
        long more = (head == null ? bytesWith(0) : 0) + arrived - bufferedBytes;
        if (more <= 0 || request != null || isExchangeComplete) {
            return true;
        }
        boolean fits = FlowLimits.isSmall(expected) ? memory.buffers.tryTake(more) : memory.buffers.tryTakeSpare(more);
        bufferedBytes += fits ? more : 0;
        return fits;
    }

    /**
     * Counts a body that grows without a reservation, if it leaves as much free as it takes within one half of the
     * buffers. The other half is for waiting requests.
     */
    public synchronized boolean tryBufferMore(long bytes) {
        boolean fits =
                memory.buffers.used() - bufferedBytes + 2 * bytes <= memory.buffers.limit() / 2 && buffer(bytes, bytes);
        isGrowing |= fits;
        return fits;
    }

    private long bytesWith(long body) {
        return headBytes + copyBytes + FlowLimits.requestBytes(body);
    }

    /** Reserves memory for the request with a body of this length, unless it would have to wait. */
    public synchronized boolean tryReserve(long length) {
        Pool.Reservation ofHead = head;
        if (ofHead != null && ofHead.bytes() >= bytesWith(length)) {
            head = null;
            ofHead.resize(bytesWith(length));
            return holdRequest(ofHead, length);
        }
        head = closed(head);
        return holdRequest(connection.tryReserve(connection.requests, bytesWith(length)), length);
    }

    /**
     * Waits for the request's reservation. The result is false on timeout or if the client has left, and completes on
     * the connection's thread.
     */
    public CompletableFuture<Boolean> reserve(long length) {
        return await(connection.requests, bytesWith(length)).thenApply(granted -> holdRequest(granted, length));
    }

    private synchronized boolean holdRequest(Pool.@Nullable Reservation granted, long length) {
        if (granted != null) {
            releaseRequest();
            request = granted;
            bodyBytes = length;
            releaseIfOver();
        }
        return granted != null;
    }

    /** Whether the request holds a reservation, or buffers in place of one, while another connection waits for one. */
    public synchronized boolean holdsUpOthers() {
        return (request != null || head != null || isGrowing) && connection.requests.othersWait();
    }

    /**
     * Yields the reservation to waiting requests, if the buffers have room for {@code bytes} of the body. Returns
     * whether it did.
     */
    public synchronized boolean tryGiveWay(long bytes) {
        Pool.Reservation held = request;
        if (held == null || !holdsUpOthers()) {
            return false;
        }
        request = null;
        if (tryBufferMore(bytes)) {
            held.close();
        } else {
            request = held;
        }
        return request == null;
    }

    /**
     * Counts further copies of keys or values, even above the limit. A later call replaces an earlier one. Does nothing
     * once the request is long-lived.
     */
    public synchronized void countCopies(long bytes) {
        if (request != null) {
            copyBytes = bytes;
            request.resize(bytesWith(bodyBytes));
        }
    }

    /** Sets the length of a body that has turned out shorter than its reservation. */
    public synchronized void settle(long length) {
        if (request != null && length < bodyBytes) {
            bodyBytes = length;
            request.resize(bytesWith(length));
        }
    }

    /**
     * Reserves memory for the decoded transaction with this number of comparisons and operations, unless it would have
     * to wait. Idempotent.
     */
    public synchronized boolean tryReserveTransaction(long parts) {
        long bytes = FlowLimits.transactionBytes(parts);
        return bytes == 0
                || transaction != null
                || holdTransaction(connection.tryReserve(connection.transactions, bytes));
    }

    /**
     * Waits for the transaction's reservation. The result is as for {@link #reserve}. Must be called on the
     * connection's thread.
     */
    public CompletableFuture<Boolean> reserveTransaction(long parts) {
        return await(connection.transactions, FlowLimits.transactionBytes(parts))
                .thenApply(this::holdTransaction);
    }

    public synchronized boolean holdsTransaction() {
        return transaction != null;
    }

    private synchronized boolean holdTransaction(Pool.@Nullable Reservation granted) {
        transaction = granted;
        releaseIfOver();
        return granted != null;
    }

    /** Makes the request long-lived. Returns false if it is not admitted. Idempotent. */
    public synchronized boolean tryStay(Stay.Reason reason) {
        if (stay == null) {
            Stay begun = Stay.tryBegin(reason, connection, bytesWith(bodyBytes), bodyBytes);
            if (begun == null) {
                return false;
            }
            releaseRequest();
            releaseResponse();
            stay = begun;
            releaseIfOver();
        }
        return true;
    }

    /** Gives up what a long head has reserved for a body, if the response comes first. The body may take long to discard. */
    public synchronized void beforeResponse() {
        Pool.Reservation ofHead = head;
        if (ofHead != null && !tryStay(Stay.Reason.REQUESTED)) {
            ofHead.resize(bytesWith(0));
        }
    }

    /** Reserves memory for the response, in place of an earlier reservation, unless it would have to wait. */
    public synchronized boolean tryReserveResponse(long bytes) {
        if (response != null && response.tryGrow(bytes)) {
            return true;
        }
        releaseResponse();
        return holdResponse(connection.tryReserve(connection.responses(), bytes));
    }

    /**
     * Waits for the response's reservation. The result is as for {@link #reserve}. Must be called on the connection's
     * thread.
     */
    public CompletableFuture<Boolean> reserveResponse(long bytes) {
        return tryReserveResponse(bytes)
                ? CompletableFuture.completedFuture(true)
                : await(connection.responses(), bytes).thenApply(this::holdResponse);
    }

    /** Counts a response that cannot be regenerated. Returns false only if the others are far above the limit. */
    public synchronized boolean takeResponse(long bytes) {
        Pool responses = memory.responses();
        long own = response == null ? 0 : response.bytes();
        if (own < bytes && responses.used() - own > FlowLimits.OVERDRAFT_FACTOR * responses.limit()) {
            return false;
        } else if (response == null) {
            return holdResponse(connection.responses().take(bytes));
        }
        response.resize(bytes);
        return true;
    }

    private synchronized boolean holdResponse(Pool.@Nullable Reservation granted) {
        if (granted != null) {
            releaseResponse();
            response = granted;
            releaseIfOver();
        }
        return granted != null;
    }

    /** Hands the response's reservation over. The caller must close it. Returns null if there is none. */
    public synchronized Pool.@Nullable Reservation handOverResponse() {
        Pool.Reservation reserved = response;
        response = null;
        return reserved;
    }

    /**
     * Must be called before the request waits for a pool. It gives up the reservation for a response that it has not
     * produced yet, as others in that pool may wait for that memory.
     *
     * @throws IllegalStateException when waiting could deadlock: see {@link NodeMemory#precedes}
     */
    public synchronized void beforeWait(Pool awaited) {
        releaseResponse();
        requireEarlier(head, awaited);
        requireEarlier(request, awaited);
        requireEarlier(transaction, awaited);
    }

    private void requireEarlier(Pool.@Nullable Reservation held, Pool awaited) {
        if (held != null && !memory.precedes(held.pool(), awaited)) {
            throw new IllegalStateException("a request waits for a pool while it holds memory of that or a later one");
        }
    }

    private CompletableFuture<Pool.@Nullable Reservation> await(Pool.Account account, long bytes) {
        beforeWait(account.pool());
        CompletableFuture<Pool.@Nullable Reservation> granted = connection.await(account, bytes, client.deadline());
        wait = granted;
        client.departure().thenRun(() -> granted.complete(null));
        return granted;
    }

    /** Keeps the memory until {@link #workEnds}, even if the client leaves. */
    public synchronized void workBegins() {
        isWorking = true;
    }

    public synchronized void workEnds() {
        isWorking = false;
        transaction = closed(transaction);
        releaseIfOver();
    }

    /** Leaves the queue, and frees the memory of a request whose work has not begun. */
    public void drop() {
        stopWaiting();
        synchronized (this) {
            releaseRequest();
        }
    }

    /** Reports that the exchange has completed. The memory is freed once the work has completed too. */
    public void exchangeCompleted() {
        synchronized (this) {
            isExchangeComplete = true;
            releaseIfOver();
        }
        stopWaiting();
    }

    private void stopWaiting() {
        CompletableFuture<Pool.@Nullable Reservation> pending = wait;
        if (pending != null) {
            pending.complete(null);
        }
    }

    private void releaseIfOver() {
        if (isExchangeComplete && !isWorking) {
            releaseRequest();
            releaseResponse();
        }
    }

    private void releaseRequest() {
        isGrowing = false;
        head = closed(head);
        request = closed(request);
        transaction = closed(transaction);
        if (bufferedBytes > 0) {
            memory.buffers.release(bufferedBytes);
            bufferedBytes = 0;
        }
        if (stay != null) {
            stay.end();
            stay = null;
        }
    }

    private void releaseResponse() {
        response = closed(response);
    }

    /** Closes a reservation if there is one, and returns null. */
    private static Pool.@Nullable Reservation closed(Pool.@Nullable Reservation held) {
        if (held != null) {
            held.close();
        }
        return null;
    }
}
