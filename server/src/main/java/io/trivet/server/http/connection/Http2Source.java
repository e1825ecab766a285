package io.trivet.server.http.connection;

import io.trivet.server.transport.NextTurn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.xnio.conduits.StreamSourceConduit;

/**
 * What a client sends, without the HTTP/2 frames that Undertow must not see. Passes HTTP/1 on as it is. Used by one thread at a time, as
 * every conduit.
 */
final class Http2Source extends ReadEventFilter {
    /** After a longer read, the socket probably has more. */
    private static final int LONG_READ_BYTES = 8 << 10;

    /** After so much, {@link #readOn} gives other sockets their turn. */
    private static final int TURN_BYTES = 1 << 20;

    /** What each frame counts beside its length, so that a turn has a few hundred requests at most. */
    private static final int FRAME_COST = 2 << 10;

    private final Http2Sink sink;
    private final Http2Streams streams;
    private final BandwidthPings pings;

    /** Whether HTTP/2 may begin with what comes next, and how much of its preface has come. */
    private boolean mayBegin = true;

    private int preface;
    private boolean isHttp2;

    /** Waits for the preface; null when nothing does. */
    private @Nullable Runnable whenBegun;

    /** The beginning of a frame's header, whose rest has not come yet. */
    private final ByteBuffer header = ByteBuffer.allocate(Http2Frame.HEADER_BYTES);

    /** What has not come yet of the latest frame. */
    private int left;

    private boolean isPassedOn;

    /** Whether the connection was read since its last event. */
    private boolean isRead;

    /** Whether {@link #readOn} has asked for an event. */
    private boolean isEventDue;

    /** What that has counted since this connection last gave way to others. */
    private int turnBytes;

    /** Whether anything has come since that was last asked for. */
    private volatile boolean isHeard;

    /** Frames for Undertow that the client has not sent. */
    private final Queue<ByteBuffer> added = new ArrayDeque<>();

    Http2Source(StreamSourceConduit next, Http2Sink sink, Http2Streams streams, BandwidthPings pings) {
        super(next);
        this.sink = sink;
        this.streams = streams;
        this.pings = pings;
    }

    /** The client has asked for HTTP/2 by an {@code Upgrade} header, and begins with it once it has the answer. */
    void awaitPreface() {
        mayBegin = true;
    }

    /** Whether the client has begun with HTTP/2. */
    boolean isHttp2() {
        return isHttp2;
    }

    /** Runs a task as soon as the client has begun with HTTP/2. It must not have yet. */
    void whenBegun(Runnable task) {
        whenBegun = task;
    }

    /** Whether the client has sent anything since the last call. */
    boolean wasHeard() {
        boolean wasHeard = isHeard;
        isHeard = false;
        return wasHeard;
    }

    /** Adds a short frame behind what the client has sent so far. Must be followed by {@link #wakeupReads}. */
    void add(ByteBuffer frame) {
        added.add(frame);
    }

    @Override
    public void resumeReads() {
        if (added.isEmpty()) {
            next.resumeReads();
        } else {
            next.wakeupReads();
        }
    }

    @Override
    boolean isWanted() {
        isRead = false;
        isEventDue = false;
        return true;
    }

    /**
     * Undertow reads 16 KiB for each event. On a busy thread uploads would time out, and a client whose window updates queue behind them would seem
     * to have stopped reading.
     */
    private void readOn(int bytes) {
        if (turnBytes >= TURN_BYTES) {
            return;
        }
        turnBytes += bytes;
        if (turnBytes >= TURN_BYTES) { // the next event need not come from a poll: TLS causes some
            NextTurn.run(getReadThread(), () -> turnBytes = 0);
        } else if (!isEventDue && next.isReadResumed()) {
            isEventDue = true;
            next.wakeupReads();
        }
    }

    /**
     * Undertow reads the heads of requests, and HTTP/2, by this method alone. It calls it before each frame, also if that is in its buffer
     * already. Such a call costs no system call: the connection has another event if there is more.
     */
    @Override
    public int read(ByteBuffer into) throws IOException {
        if (!isHttp2) {
            int start = into.position();
            int count = next.read(into);
            if (mayBegin && count > 0) {
                begin(into, start);
                return into.position() - start;
            }
            return count;
        }
        int start = into.position();
        int count = isRead && start > 0 ? 0 : 1;
        isRead = true;
        while (into.position() == start && count > 0 && into.remaining() > header.position()) {
            into.put(header.flip());
            header.clear();
            count = next.read(into);
            isHeard |= count > 0;
            int frames = filter(into, start);
            if (count > LONG_READ_BYTES || (count > 0 && left > 0)) {
                readOn(count + frames * FRAME_COST);
            }
        }
        while (!added.isEmpty()
                && (left == 0 || !isPassedOn)
                && into.remaining() >= added.element().remaining()) {
            into.put(added.remove());
        }
        return into.position() > start ? into.position() - start : Math.min(count, 0);
    }

    /** Looks for the preface, which no request of HTTP/1 begins with. */
    private void begin(ByteBuffer into, int start) throws IOException {
        for (int at = start; at < into.position() && mayBegin; at++) {
            if (into.get(at) != Http2Start.PREFACE[preface]) {
                mayBegin = false;
                preface = 0;
            } else if (++preface == Http2Start.PREFACE.length) {
                mayBegin = false;
                isHttp2 = true;
                sink.begin();
                filter(into, at + 1);
                runWaiting();
            }
        }
    }

    private void runWaiting() {
        Runnable task = whenBegun;
        whenBegun = null; // or its request would stay in memory as long as the connection
        if (task != null) {
            task.run();
        }
    }

    /** Removes from what was read the frames that are not passed on, and a header that is not whole yet. Returns how many frames began. */
    private int filter(ByteBuffer into, int start) throws IOException {
        int frames = 0;
        int end = into.position();
        int kept = start;
        int at = start;
        while (at < end) {
            if (left == 0) {
                if (end - at < Http2Frame.HEADER_BYTES) {
                    header.put(slice(into, at, end - at));
                    break;
                }
                Http2Frame frame = Http2Frame.at(into, at);
                isPassedOn = streams.received(frame) && !pings.takes(frame, into, at + Http2Frame.HEADER_BYTES);
                if (frame.type() == Http2Frame.DATA) {
                    sink.received(frame);
                } else if (frame.isPingAnswer()) {
                    sink.pingAnswered();
                }
                left = Http2Frame.HEADER_BYTES + frame.length();
                frames++;
            }
            int count = Math.min(left, end - at);
            if (isPassedOn) {
                if (kept < at) {
                    slice(into, kept, count).put(slice(into, at, count));
                }
                kept += count;
            }
            at += count;
            left -= count;
        }
        into.position(kept);
        return frames;
    }

    private static ByteBuffer slice(ByteBuffer of, int at, int count) {
        return of.duplicate().limit(at + count).position(at);
    }
}
