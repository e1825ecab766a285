package io.trivet.statemachine.command;

/**
 * When a record or a lease expires, by the cluster's time.
 *
 * @param ttlMillis the TTL that a renewal restarts, at least 1
 * @param deadline when the TTL runs out
 */
public record ExpiryTime(long ttlMillis, long deadline) {

    /** An expiry whose TTL starts now. */
    public static ExpiryTime from(long now, long ttlMillis) {
        return new ExpiryTime(ttlMillis, now + ttlMillis);
    }

    /** The remaining milliseconds: 0 once it has expired, even if the deletion is still pending. */
    public long left(long now) {
        return Math.max(0, Math.min(ttlMillis, deadline - now)); // a node's estimate of the time may be a little behind
    }

    public void write(ByteWriter out) {
        out.number(ttlMillis).number(deadline);
    }

    public static ExpiryTime read(ByteReader in) {
        return new ExpiryTime(in.counter(), in.counter());
    }
}
