package io.trivet.statemachine.command;

/**
 * A lock that a client holds. Arrays are not copied.
 *
 * @param key the key of the lock's record, 1 or more bytes
 * @param fencingToken the create revision of that record
 */
public record HeldLock(byte[] key, long fencingToken) {
    public HeldLock {
        Valid.key(key);
        Valid.counters(fencingToken);
    }
}
