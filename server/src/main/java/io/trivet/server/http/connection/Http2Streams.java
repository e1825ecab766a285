package io.trivet.server.http.connection;

import java.util.HashSet;
import java.util.Set;

/**
 * The states of the streams of an HTTP/2 connection (RFC 9113, 5.1), tracked from the frames of both sides. Undertow
 * closes the whole connection for some frames that ordinary clients send after they, or the server, have cancelled a
 * request. So this class decides about each frame. Thread-safe.
 */
final class Http2Streams {
    /** What to do with a client's frame. */
    enum Verdict {
        HANDLE,
        IGNORE,
        /** A stream error STREAM_CLOSED. */
        STREAM_CLOSED,
        /** A connection error STREAM_CLOSED. */
        STREAM_REUSED,
        /** A connection error PROTOCOL_ERROR. */
        PROTOCOL_ERROR
    }

    private final ConnectionActivity activity;

    /** Streams on which the client may still send. */
    private final Set<Integer> requests = new HashSet<>();

    /** Streams on which the server may still send. */
    private final Set<Integer> responses = new HashSet<>();

    private int latest;

    /**
     * The newest stream that the server has reset. Up to this one, a frame on a closed stream may have crossed a reset.
     */
    private int latestReset;

    /** @param activity is notified when the first stream is opened and the last one is closed */
    Http2Streams(ConnectionActivity activity) {
        this.activity = activity;
    }

    /** Begins with the stream of the request that asked for HTTP/2 by an {@code Upgrade} header (RFC 7540, 3.2). */
    synchronized void upgraded() {
        latest = 1;
        responses.add(1);
        activity.begins();
    }

    /** Records a client's frame, and decides what to do with it. */
    synchronized Verdict received(Http2Frame frame) {
        int stream = frame.stream();
        boolean isIdle = stream > latest || stream % 2 == 0;
        return switch (frame.type()) {
            case Http2Frame.HEADERS -> stream > latest && stream % 2 == 1 ? open(frame) : continued(frame, isIdle);
            case Http2Frame.DATA -> continued(frame, isIdle);
            case Http2Frame.RST_STREAM -> // The RFC forbids it on an idle stream, where gRPC's C core sends it.
                stream == 0 ? Verdict.PROTOCOL_ERROR : handleIf(close(stream));
            case Http2Frame.WINDOW_UPDATE ->
                stream != 0 && isIdle ? Verdict.PROTOCOL_ERROR : handleIf(stream == 0 || responses.contains(stream));
            case Http2Frame.GOAWAY -> Verdict.IGNORE; // the client still waits for its responses, and closes then
            case Http2Frame.PRIORITY -> Verdict.IGNORE;
            default -> Verdict.HANDLE;
        };
    }

    private static Verdict handleIf(boolean isOpen) {
        return isOpen ? Verdict.HANDLE : Verdict.IGNORE;
    }

    private Verdict open(Http2Frame headers) {
        latest = headers.stream();
        responses.add(latest);
        if (!headers.endsStream()) {
            requests.add(latest);
        }
        activity.begins();
        return Verdict.HANDLE;
    }

    /** Decides about DATA, or HEADERS that open no stream. */
    private Verdict continued(Http2Frame frame, boolean isIdle) {
        int stream = frame.stream();
        if (isIdle) {
            return Verdict.PROTOCOL_ERROR;
        } else if (requests.contains(stream)) {
            if (frame.endsStream()) {
                requests.remove(stream);
                endIfIdle();
            }
            return Verdict.HANDLE;
        } else if (responses.contains(stream)) {
            return Verdict.STREAM_CLOSED;
        } else if (stream <= latestReset) {
            return Verdict.IGNORE;
        } else if (frame.type() == Http2Frame.DATA) {
            return Verdict.STREAM_CLOSED;
        }
        return stream == latest
                ? Verdict.STREAM_REUSED
                : Verdict.PROTOCOL_ERROR; // an older one may never have been opened
    }

    /**
     * Records a frame that was sent to the client.
     *
     * @return whether the response has completed before its request
     */
    synchronized boolean sent(Http2Frame frame) {
        if (!frame.endsStream() || !responses.remove(frame.stream())) {
            return false;
        }
        endIfIdle();
        return requests.contains(frame.stream());
    }

    /** Records that the server is about to reset a stream. Returns false if the stream is closed already. */
    synchronized boolean reset(int stream) {
        boolean isOpen = close(stream);
        latestReset = isOpen ? Math.max(latestReset, stream) : latestReset;
        return isOpen;
    }

    private boolean close(int stream) {
        boolean isReceiving = requests.remove(stream);
        boolean isOpen = responses.remove(stream) || isReceiving;
        if (isOpen) {
            endIfIdle();
        }
        return isOpen;
    }

    /** The number of responses that are not completely sent. */
    synchronized int openResponses() {
        return responses.size();
    }

    synchronized boolean isResponseOpen(int stream) {
        return responses.contains(stream);
    }

    private void endIfIdle() {
        if (requests.isEmpty() && responses.isEmpty()) {
            activity.ends();
        }
    }

    /** The newest stream that the client has opened. */
    synchronized int latest() {
        return latest;
    }
}
