package io.trivet.statemachine.command;

/**
 * The name that a client gives to a request, so that the cluster applies it once even if the client sends it again. Arrays are not
 * copied.
 *
 * @param value the client's name for the request, 1 or more bytes
 * @param digest a digest of the request, to refuse a different one with the same name
 */
public record IdempotencyKey(byte[] value, byte[] digest) {
    public IdempotencyKey {
        Valid.key(value);
    }
}
