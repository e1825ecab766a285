package io.trivet.server.http.connection;

import io.trivet.server.transport.IoThreads;
import java.time.Duration;
import org.xnio.XnioIoThread;

/**
 * Delays the acknowledgement of pings with which gRPC in Go estimates the bandwidth ({@code bdp_estimator.go}). That
 * client pings after each response, unless a ping is in flight, which doubles the messages of a short call. It needs
 * the estimate only to widen its window, so a ping that follows much data is acknowledged at once, as are all other
 * pings. Used by the I/O thread only.
 */
final class BandwidthPings {

    private static final long PAYLOAD = 0x02041010090E0707L;

    /** Half of the initial window, which a client widens when two thirds of it were in flight. */
    private static final int MUCH_BYTES = 32 << 10;

    private static final Duration DELAY = Duration.ofMillis(100);

    private final XnioIoThread thread;
    private final Http2Sink sink;
    private long sentBefore;
    private boolean isHolding;

    BandwidthPings(XnioIoThread thread, Http2Sink sink) {
        this.thread = thread;
        this.sink = sink;
    }

    /** Returns whether this class acknowledges a ping; then Undertow must not see it. */
    boolean intercepts(long payload) {
        if (isHolding || payload != PAYLOAD) {
            return false;
        } else if (sink.sentBytes() - sentBefore >= MUCH_BYTES) {
            sentBefore = sink.sentBytes();
            return false;
        }
        isHolding = true;
        IoThreads.after(thread, DELAY, this::acknowledge);
        return true;
    }

    private void acknowledge() {
        isHolding = false;
        sentBefore = sink.sentBytes();
        sink.offer(Http2Frame.pingAck(PAYLOAD));
    }
}
