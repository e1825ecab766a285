package io.trivet.server.flow;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Throttle;
import io.trivet.server.config.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pools and quotas of one node, sized by its {@link MemoryBudget}. Long-lived memory has priority: the pools shrink
 * as it grows. Thread-safe.
 */
public final class NodeMemory {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMemory.class);

    private final MemoryBudget budget;
    private final Throttle warnings;
    private final Pool responses;
    private final Pool sorts;
    private final Quota lasting;

    /** The pools in the order in which a request may wait for them. */
    private final List<Pool> order;

    /** The pool for requests with their bodies, until their work completes. */
    final Pool requests;

    /** The pool for decoded transactions, which can be a hundred times as large as their bodies. */
    final Pool transactions;

    /** The quota for the bytes received of requests and messages that have no reservation yet. */
    final Quota buffers;

    /** Limits the large bodies within {@link #lasting}, so that lock waiters leave most of that to watches. */
    final Quota lastingBodies;

    private volatile boolean isHeapFull;

    public NodeMemory(Scheduler scheduler, MemoryBudget budget) {
        this.warnings = new Throttle(scheduler, Duration.ofMinutes(1));
        this.budget = budget;
        long maxLasting = budget.maxLastingBytes();
        this.lasting = new Quota(() -> maxLasting, this::isHeapFull);
        this.requests = new Pool(yielding(budget::transferBytes), FlowLimits.requestBytes(FlowLimits.SMALL_BYTES));
        this.transactions = new Pool(yielding(budget::transferBytes), FlowLimits.SMALL_BYTES);
        this.responses =
                new Pool(yielding(budget::transferBytes), FlowLimits.SMALL_BYTES + FlowLimits.FRAME_BUFFER_BYTES);
        this.sorts = new Pool(yielding(budget::sortBytes), FlowLimits.SMALL_BYTES);
        this.order = List.of(requests, transactions, sorts, responses);
        this.buffers = new Quota(yielding(budget::bufferBytes), this::isHeapFull);
        this.lastingBodies = new Quota(budget.transferBytes() / FlowLimits.BODY_COPIES);
    }

    private LongSupplier yielding(LongUnaryOperator limitBeside) {
        long usual = limitBeside.applyAsLong(0);
        long unnoticed = budget.lastingBytes();
        return () -> lasting.used() <= unnoticed ? usual : limitBeside.applyAsLong(lasting.used());
    }

    /**
     * Whether a request that holds memory of one pool may wait for another. As all wait in one order, those that hold
     * memory of the last pool wait only for their clients and the cluster, and no requests can wait for each other.
     */
    boolean precedes(Pool held, Pool awaited) {
        return order.indexOf(held) < order.indexOf(awaited);
    }

    /** Whether the heap is nearly full. Large requests, watches, waiters and streams other than of renewals are then refused. */
    public boolean isHeapFull() {
        return isHeapFull;
    }

    public void setHeapFull(boolean isFull) {
        isHeapFull = isFull;
    }

    public MemoryBudget budget() {
        return budget;
    }

    /** The memory of short-lived requests, with and without a reservation. */
    public long requestBytes() {
        return requests.used() + transactions.used() + buffers.used();
    }

    /** The pool for responses that clients have not read yet. */
    public Pool responses() {
        return responses;
    }

    /** The pool for sorted ranges and usage scans. */
    public Pool sorts() {
        return sorts;
    }

    /** The quota for long-lived memory: connections, streams, watches and waiters. */
    public Quota lasting() {
        return lasting;
    }

    void warnOfStall(boolean isUpload) {
        if (warnings.admits()) {
            LOG.warn(
                    "clients that have stopped {} are disconnected, as others wait for their memory ({} MiB);"
                            + " for more, raise limits.max_inflight_bytes and the heap",
                    isUpload ? "sending" : "reading",
                    responses.limit() >> 20);
        }
    }

    /** The connection limit, which leaves most of {@link #lasting} to streams, watches and waiters. */
    public int maxConnections() {
        return (int) Math.min(Integer.MAX_VALUE, budget.lastingBytes() / 2 / FlowLimits.CONNECTION_BYTES);
    }
}
