package io.trivet.statemachine.expiry;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.ClusterTime;

/**
 * A TTL that several records share; they are deleted with the lease.
 *
 * @param ttl the TTL as its client wrote it
 * @param expiry when it expires
 * @param keys how many records it has
 * @param bytes the total size of their keys and rows
 * @param token the id of the token that granted it; empty without one. A configured root token leaves it empty before
 *     {@link Level#ROOT_LEASES}; from then on it is {@link #SHARED} until that token attaches a record, and then its id
 */
public record Lease(long id, String ttl, ExpiryTime expiry, int keys, long bytes, String token) {
    /** The {@link #token} of a lease that root has granted but not used, as it does for a program. */
    public static final String SHARED = "*";

    /** The maximum number of records of a lease. All are deleted at one revision, which blocks other writes. */
    public static final int MAX_KEYS = 100_000;

    /** The maximum number of records before {@link Level#LARGE_LEASES}. */
    private static final int MAX_KEYS_BEFORE = 10_000;

    static final long MAX_BYTES = 64 << 20;

    /** The format version of leases that a token has granted. */
    private static final int VERSION = 2;

    private static final int WITHOUT_TOKEN = 1;

    Lease with(int moreKeys, long moreBytes) {
        return new Lease(id, ttl, expiry, keys + moreKeys, bytes + moreBytes, token);
    }

    Lease with(ExpiryTime other) {
        return new Lease(id, ttl, other, keys, bytes, token);
    }

    Lease withToken(String other) {
        return new Lease(id, ttl, expiry, keys, bytes, other);
    }

    /** The lease with its effective expiry; see {@link ClusterTime#renewed}. */
    public Lease at(ClusterTime time) {
        return with(time.renewed(expiry));
    }

    /** Whether it is within the limits on records and bytes. */
    boolean isInBounds(int level) {
        return keys <= (level < Level.LARGE_LEASES ? MAX_KEYS_BEFORE : MAX_KEYS) && bytes <= MAX_BYTES;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(64)
                .unsignedByte(token.isEmpty() ? WITHOUT_TOKEN : VERSION)
                .text(ttl);
        expiry.write(out);
        out.count(keys).number(bytes);
        return (token.isEmpty() ? out : out.text(token)).toBytes();
    }

    /** @throws StoreException when the bytes are of a newer format or malformed */
    static Lease decode(long id, byte[] row) {
        ByteReader in = new ByteReader(row, "lease");
        int version = in.version(VERSION);
        Lease lease = new Lease(
                id, in.text(), ExpiryTime.read(in), in.size(), in.counter(), version == WITHOUT_TOKEN ? "" : in.text());
        in.end();
        return lease;
    }
}
