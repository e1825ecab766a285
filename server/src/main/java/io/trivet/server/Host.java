package io.trivet.server;

import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.LogLevels;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Node} gets from the program that runs it. That program also configures SLF4J, and must silence {@code com.alipay}'s
 * {@code rpc} package, which logs values.
 *
 * @param exit must end the process or close the node; if null, the node stops by itself
 * @param memoryShares the number of equal shares of the JVM's memory; the node sizes itself for one of them
 * @param heap tells the node when the heap is nearly full
 */
public record Host(
        @Nullable FatalErrorHandler exit, Supervisor supervisor, LogLevels logLevels, int memoryShares, Heap heap) {
    public static final Host DEFAULT = sharing(1);

    /** A host that does not measure its heap. */
    public Host(@Nullable FatalErrorHandler exit, Supervisor supervisor, LogLevels logLevels, int memoryShares) {
        this(exit, supervisor, logLevels, memoryShares, Heap.UNMEASURED);
    }

    public static Host sharing(int memoryShares) {
        return new Host(null, Supervisor.NONE, LogLevels.FIXED, memoryShares);
    }
}
