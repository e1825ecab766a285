package io.trivet.statemachine.command;

/**
 * A request for a lock. Arrays are not copied.
 *
 * @param ticket identifies the request, 1 or more bytes: a client that retries with the same ticket keeps its place in
 *     the queue, and gets the same lock
 * @param value the value of the lock's record
 * @param lifetime how long the lock is held after the grant or a renewal: {@link Lifetime.Ttl} or
 *     {@link Lifetime.OfLease}
 * @param ttl the TTL as the client wrote it, to be echoed; empty with a lease
 */
public record LockRequest(byte[] ticket, byte[] value, String contentType, Lifetime lifetime, String ttl) {
    public LockRequest {
        Valid.key(ticket);
    }

    public void write(ByteWriter out) {
        out.bytes(ticket).bytes(value).text(contentType);
        Lifetime.write(lifetime, out);
        out.text(ttl);
    }

    public static LockRequest read(ByteReader in) {
        return new LockRequest(in.key(), in.bytes(), in.text(), Lifetime.read(in), in.text());
    }
}
