package io.trivet.statemachine.quota;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Command;

/**
 * The limits on the current records under a prefix, and their usage. The usage may exceed a limit that was set below it. The array is not
 * copied.
 *
 * @param prefix empty for the whole store
 * @param bytes the total length of the keys and values
 * @param keys the number of records
 */
public record Quota(byte[] prefix, long maxBytes, long maxKeys, long bytes, long keys) {
    /** The limit of a quota that limits only the other figure. */
    public static final long UNLIMITED = Command.SetQuota.UNLIMITED;

    private static final int VERSION = 1;

    /** Returns a copy whose usage has changed by these amounts. */
    Quota plus(long moreBytes, long moreKeys) {
        return new Quota(prefix, maxBytes, maxKeys, bytes + moreBytes, keys + moreKeys);
    }

    /** Writes everything except the prefix. */
    public void write(ByteWriter out) {
        out.unsignedByte(VERSION).number(maxBytes).number(maxKeys).number(bytes).number(keys);
    }

    /** @throws StoreException when the bytes are of a newer format or malformed */
    public static Quota read(byte[] prefix, ByteReader in) {
        in.version(VERSION);
        return new Quota(prefix, in.counter(), in.counter(), in.counter(), in.counter());
    }
}
