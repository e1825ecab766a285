package io.trivet.server.flow;

import org.jspecify.annotations.Nullable;

/**
 * The memory of a long-lived request, such as a stream or waiter, in {@link NodeMemory#lasting}. A large body also counts
 * in {@link NodeMemory#lastingBodies}.
 */
public final class Stay {
    /** Why a request becomes long-lived, which decides whether it is admitted. */
    public enum Reason {
        /** It is a stream or waiter. It needs room in the quota, and a heap that is not full. */
        REQUESTED,
        /**
         * It is a stream of renewals, on which locks depend. It is admitted while the heap is full, and is then no reason
         * to close its connection.
         */
        RENEWALS,
        /** It holds up other requests. As {@link #REQUESTED}, but a large body must not take the memory of lock waiters. */
        STEPS_ASIDE,
        /** Another limit has admitted it, so it may exceed the quota. */
        ADMITTED
    }

    private final Quota quota;
    private final long bytes;
    private final Quota bodies;
    private final long largeBodyBytes;

    private Stay(Quota quota, long bytes, Quota bodies, long bodyBytes) {
        this.quota = quota;
        this.bytes = bytes;
        this.bodies = bodies;
        this.largeBodyBytes = FlowLimits.isSmall(bodyBytes) ? 0 : Math.min(bodyBytes, bodies.limit());
    }

    /**
     * Counts a request as long-lived. Returns null if it is not admitted.
     *
     * @param bytes all memory of the request
     * @param bodyBytes the length of its body
     */
    static @Nullable Stay tryBegin(Reason reason, Transfers connection, long bytes, long bodyBytes) {
        NodeMemory memory = connection.memory;
        Quota quota = reason == Reason.RENEWALS ? memory.lasting() : connection.lasting();
        Stay stay = new Stay(quota, bytes, memory.lastingBodies, bodyBytes);
        boolean isAdmitted = switch (reason) {
            case REQUESTED -> !memory.isHeapFull() && stay.tryTake();
            case RENEWALS -> stay.tryTake();
            case STEPS_ASIDE -> FlowLimits.isSmall(bodyBytes) && !memory.isHeapFull() && stay.tryTake();
            case ADMITTED -> {
                stay.bodies.take(stay.largeBodyBytes);
                quota.take(bytes);
                yield true;
            }
        };
        return isAdmitted ? stay : null;
    }

    private boolean tryTake() {
        if (largeBodyBytes > 0 && !bodies.tryTake(largeBodyBytes)) {
            return false;
        } else if (!quota.tryTake(bytes)) {
            bodies.release(largeBodyBytes);
            return false;
        }
        return true;
    }

    /** Frees the memory. Must be called only once. */
    void end() {
        bodies.release(largeBodyBytes);
        quota.release(bytes);
    }
}
