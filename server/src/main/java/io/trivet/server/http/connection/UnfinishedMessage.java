package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.transport.IoThreads;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;
import org.xnio.XnioIoThread;

/** Counts the message that a stream's client is in the middle of, as a request body is counted. Used on the connection's I/O thread. */
public final class UnfinishedMessage {

    /** Why the rest of a message is not awaited. */
    public enum Refusal {
        /** It has not come in time. */
        LATE,
        /** Others need the memory. */
        NO_MEMORY
    }

    private final BodyLimits limits;
    private final XnioIoThread thread;
    private final Consumer<Refusal> refused;
    private TransferMemory.@Nullable Share share;
    private XnioExecutor.Key timer = () -> false;

    /** @param refused ends the stream, and lets go of the message */
    public UnfinishedMessage(BodyLimits limits, XnioIoThread thread, Consumer<Refusal> refused) {
        this.limits = limits;
        this.thread = thread;
        this.refused = refused;
    }

    /** Says that the rest of a message is awaited, and how much memory it takes by now. The first call for a message starts its time. */
    public void holds(int bytes) {
        if (share == null) {
            share = limits.memory().tryTakeFirmly(bytes, () -> Threads.execute(thread, this::displaced));
            timer = IoThreads.after(thread, limits.timeout(), () -> refuse(Refusal.LATE));
        }
        if (share == null || !share.grow(bytes)) {
            refuse(Refusal.NO_MEMORY);
        }
    }

    /** The message may have been finished meanwhile. */
    private void displaced() {
        if (share != null && share.isGivenBack()) {
            refuse(Refusal.NO_MEMORY);
        }
    }

    private void refuse(Refusal why) {
        finished();
        refused.accept(why);
    }

    /** The message is whole, or its stream has ended. Does nothing without a message. */
    public void finished() {
        timer.remove();
        if (share != null) {
            share.giveBack();
            share = null;
        }
    }
}
