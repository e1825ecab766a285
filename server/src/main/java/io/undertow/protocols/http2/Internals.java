package io.undertow.protocols.http2;

import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.server.protocol.framed.AbstractFramedChannel;
import io.undertow.server.protocol.framed.FrameHeaderData;
import io.undertow.server.protocol.http2.Http2ReceiveListener;
import io.undertow.server.protocol.http2.Http2ServerConnection;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * All that Trivet uses of the internals of Undertow's HTTP/2. This class is in Undertow's package to see what is visible only there. It fails to
 * load if an upgrade has moved a member, and then no node starts.
 */
public final class Internals {
    private static final VarHandle RESPONSE = field(Http2ServerConnection.class, "responseChannel");
    private static final VarHandle HELD_FRAMES = field(AbstractFramedChannel.class, "heldFrames");
    private static final VarHandle RESETS = field(Http2Channel.class, "resetStreamTracker");
    private static final VarHandle RESET_STREAMS = field(RESETS.varType(), "streamHolders");
    private static final VarHandle RESET_TIMES = field(RESETS.varType(), "entries");
    private static final VarHandle HEADER_COUNT = field(HpackEncoder.class, "entryPositionCounter");
    private static final VarHandle HEADER_TABLE = field(HpackEncoder.class, "evictionQueue");
    private static final VarHandle HEADER_BUFFER = field(HpackDecoder.class, "stringBuilder");
    private static final VarHandle FRAME = field(Http2Channel.class, "frameParser");
    private static final VarHandle HEADER_BLOCK = field(Http2Channel.class, "continuationParser");
    private static final VarHandle UNPARSED = field(Http2PushBackParser.class, "pushedBackData");
    private static final VarHandle UNPARSED_OR_DUE = field(Http2PushBackParser.class, "remainingData");
    private static final Method HANDLE_UPGRADED = handleUpgraded();

    /** Builds an object from the fields of a frame's header. */
    public interface Header<T> {
        T of(int length, int type, int flags, int stream);
    }

    private Internals() {}

    /** Loads this class, which checks that Undertow's internals are as expected. */
    public static void check() {}

    /** Opens a private field of one of Undertow's classes. */
    public static VarHandle field(Class<?> owner, String name) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .unreflectVarHandle(owner.getDeclaredField(name));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Undertow has no " + owner.getName() + "." + name, e);
        }
    }

    private static Method handleUpgraded() {
        try {
            Method method = Http2ReceiveListener.class.getDeclaredMethod(
                    "handleInitialRequest", HttpServerExchange.class, Http2Channel.class, byte[].class);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Undertow upgrades to HTTP/2 in another way", e);
        }
    }

    /** The response channel of an HTTP/2 request, which has its stream and its connection. */
    public static Http2StreamSinkChannel response(ServerConnection request) {
        return (Http2DataStreamSinkChannel) RESPONSE.get((Http2ServerConnection) request);
    }

    /** Whether a frame is part of a header block, and not its last. */
    public static boolean expectsContinuation(FrameHeaderData parsed) {
        return ((Http2FrameHeaderParser) parsed).getContinuationParser() != null;
    }

    /**
     * Lets Undertow advance to the CONTINUATION after a frame that ends within a header. It would wait for more of that
     * frame for ever. The header's beginning stays with the parser of the block.
     *
     * @return whether the parser was at the end of such a frame
     */
    public static boolean passSplitHeader(Http2Channel connection) {
        Http2FrameHeaderParser frame = (Http2FrameHeaderParser) FRAME.get(connection);
        Http2HeadersParser block = frame == null || frame.parser == null ? null : frame.getContinuationParser();
        byte[] unparsed = block == null ? null : (byte[]) UNPARSED.get(block);
        if (unparsed == null || unparsed.length != (int) UNPARSED_OR_DUE.get(block)) {
            return false;
        }
        FRAME.set(connection, (Http2FrameHeaderParser) null);
        HEADER_BLOCK.set(connection, block);
        return true;
    }

    /** Frees what the decoder keeps of a block of headers: its buffer, which never shrinks, and the parser with the headers. */
    public static void trimHeaderBuffer(Http2Channel connection) {
        ((StringBuilder) HEADER_BUFFER.get(connection.getDecoder())).trimToSize();
        connection.getDecoder().setHeaderEmitter(null); // each block sets its own
    }

    /** The header of a parsed frame. A block of headers counts as one HEADERS frame. */
    public static <T> T header(FrameHeaderData parsed, Header<T> header) {
        Http2FrameHeaderParser frame = (Http2FrameHeaderParser) parsed;
        if (frame.parser instanceof Http2HeadersParser block) {
            int flags = Http2Channel.HEADERS_FLAG_END_HEADERS
                    | (block.isHeadersEndStream() ? Http2Channel.HEADERS_FLAG_END_STREAM : 0);
            return header.of(frame.length, Http2Channel.FRAME_TYPE_HEADERS, flags, frame.streamId);
        }
        return header.of(frame.length, frame.type, frame.flags, frame.streamId);
    }

    /** The payload of a parsed PING. */
    public static byte[] ping(FrameHeaderData parsed) {
        return ((Http2PingParser) ((Http2FrameHeaderParser) parsed).parser).getData();
    }

    /** Removes the frames of a stream that wait for a flow-control window, and returns them. Undertow would keep them until one opens. */
    public static List<Http2StreamSinkChannel> removeHeldFrames(Http2Channel connection, int stream) {
        List<Http2StreamSinkChannel> removed = new ArrayList<>();
        synchronized (connection) {
            ((Deque<?>) HELD_FRAMES.get(connection))
                    .removeIf(held -> held instanceof Http2StreamSinkChannel frame
                            && frame.getStreamId() == stream
                            && removed.add(frame));
        }
        return removed;
    }

    /** Clears Undertow's record of reset streams, which would keep each for a minute, with its request. */
    public static void clearResets(Http2Channel connection) {
        Object resets = RESETS.get(connection);
        ((Queue<?>) RESET_TIMES.get(resets)).clear();
        ((Map<?, ?>) RESET_STREAMS.get(resets)).clear();
    }

    /**
     * Restarts the HPACK encoder's count of table entries once it has used half of its range. Undertow's own restart, at the limit, adds the
     * static table's length to each index a second time. An index is the sum of an entry's position and the count, so none changes here.
     * The caller must hold the connection's lock, under which Undertow encodes.
     */
    public static void rewindHeaderCount(Http2Channel connection) {
        HpackEncoder encoder = connection.getEncoder();
        int count = (int) HEADER_COUNT.get(encoder);
        if (count > Integer.MAX_VALUE / 2) {
            for (Object entry : (Deque<?>) HEADER_TABLE.get(encoder)) {
                ((HpackEncoder.TableEntry) entry).position += count;
            }
            HEADER_COUNT.set(encoder, 0);
        }
    }

    /** Handles a request without a body, which has asked for HTTP/2, as the first stream. */
    public static void handleUpgraded(Http2ReceiveListener requests, HttpServerExchange first, Http2Channel upgraded) {
        try {
            HANDLE_UPGRADED.invoke(requests, first, upgraded, null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the request that asked for HTTP/2 was not handled", e);
        }
    }
}
