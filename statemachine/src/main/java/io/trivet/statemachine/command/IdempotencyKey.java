package io.trivet.statemachine.command;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The name that a client gives to a request, so that the cluster applies it once even if the client sends it again. Arrays are not
 * copied.
 *
 * <p>From {@link Level#SHARED_KEYS} on, the digest of a request with a token has three parts: see {@link #ofToken}. Each token may then use the
 * same name for a request of its own, and a request is recognized whichever token sends it.
 *
 * @param value the client's name for the request, 1 or more bytes
 * @param digest a digest of the request and its token, to refuse a different one with the same name
 */
public record IdempotencyKey(byte[] value, byte[] digest) {
    // Where the parts of a digest end.
    private static final int BOTH = 32;
    private static final int REQUEST = BOTH + 16;
    private static final int TOKEN = REQUEST + 8;

    public IdempotencyKey {
        Valid.key(value);
    }

    /**
     * Builds a key from three SHA-256 digests.
     *
     * @param both the digest of the request with its token, which is all that a key of a lower level has
     */
    public static IdempotencyKey ofToken(byte[] value, byte[] both, byte[] request, byte[] token) {
        return new IdempotencyKey(
                value,
                ByteBuffer.allocate(TOKEN)
                        .put(both)
                        .put(request, 0, REQUEST - BOTH)
                        .put(token, 0, TOKEN - REQUEST)
                        .array());
    }

    /** Whether its digest has the three parts of {@link #ofToken}. */
    public boolean hasToken() {
        return digest.length == TOKEN;
    }

    /** The part of the digest that stays when the token is rotated; the whole digest if it has no such part. */
    public byte[] request() {
        return hasToken() ? Arrays.copyOfRange(digest, BOTH, REQUEST) : digest;
    }

    /** The part of the digest that identifies the token. Requires {@link #hasToken}. */
    public byte[] token() {
        return Arrays.copyOfRange(digest, REQUEST, TOKEN);
    }

    private byte[] both() {
        return hasToken() ? Arrays.copyOf(digest, BOTH) : digest;
    }

    /** Whether another key of the same name belongs to the same request. */
    public boolean isSameRequest(IdempotencyKey other) {
        return (hasToken() && other.hasToken())
                ? Arrays.equals(request(), other.request())
                : Arrays.equals(both(), other.both());
    }

    /** Whether another key of the same name certainly belongs to another request of another token. */
    public boolean isUnrelated(IdempotencyKey other) {
        return hasToken() && other.hasToken() && !isSameRequest(other) && !Arrays.equals(token(), other.token());
    }

    /** The minimum cluster {@link Level} of a write with this key. */
    int level() {
        return hasToken() ? Level.SHARED_KEYS : Level.TRANSACTIONS;
    }
}
