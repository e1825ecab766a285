package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import java.util.HashSet;
import java.util.Set;

/**
 * The streams of an HTTP/2 connection, followed by the frames of both sides. Decides which frames of the client Undertow may see: it ends
 * the whole connection for some that ordinary clients send after they, or the server, have cancelled a request. Thread-safe.
 */
final class Http2Streams {
    private final Scheduler scheduler;
    private final Activity activity;

    /** Streams on which the client may still send. */
    private final Set<Integer> requests = new HashSet<>();

    /** Streams on which the server may still send. */
    private final Set<Integer> answers = new HashSet<>();

    /** Those of them whose client is to hear that nothing was done for it. */
    private final Set<Integer> refused = new HashSet<>();

    private final RecentResets resets;

    private int latest;

    /** @param activity learns when the first stream is opened and the last one is closed */
    Http2Streams(Scheduler scheduler, Activity activity) {
        this.scheduler = scheduler;
        this.activity = activity;
        this.resets = new RecentResets(scheduler.nanoTime());
    }

    /** Begins with the stream of the request that asked for HTTP/2 by an {@code Upgrade} header (RFC 7540, 3.2). */
    synchronized void upgraded() {
        latest = 1;
        answers.add(1);
        activity.begins();
    }

    /** Takes note of a client's frame, and returns whether Undertow may see it. */
    synchronized boolean received(Http2Frame frame) {
        int stream = frame.stream();
        switch (frame.type()) {
            case Http2Frame.HEADERS -> { // always passed on, because the state of the compression depends on it
                if (stream > latest) {
                    latest = stream;
                    requests.add(stream);
                    answers.add(stream);
                    activity.begins();
                }
            }
            case Http2Frame.DATA -> {
                if (!requests.contains(stream)) {
                    return false;
                }
            }
            case Http2Frame.RST_STREAM -> {
                return close(stream);
            }
            case Http2Frame.WINDOW_UPDATE -> {
                return stream == 0 || answers.contains(stream);
            }
            case Http2Frame.GOAWAY, Http2Frame.PRIORITY -> { // the client still waits for its answers, and closes then
                return false;
            }
            default -> {
                return !frame.isPingAnswer(); // Undertow asks for none
            }
        }
        if (frame.endsStream()) {
            requests.remove(stream);
            endIfIdle();
        }
        return true;
    }

    /**
     * Takes note of a frame that was sent to the client.
     *
     * @return whether the answer has ended before the request
     */
    synchronized boolean sent(Http2Frame frame) {
        if (frame.type() == Http2Frame.RST_STREAM) {
            close(frame.stream());
        } else if (frame.endsStream()) {
            answers.remove(frame.stream());
            endIfIdle();
            return requests.contains(frame.stream());
        }
        return false;
    }

    /** Lets the client send nothing more on a stream; returns false if it has ended already. */
    synchronized boolean close(int stream) {
        refused.remove(stream);
        boolean isReceived = requests.remove(stream);
        boolean isOpen = answers.remove(stream) || isReceived;
        if (isOpen) {
            resets.add(scheduler.nanoTime());
            endIfIdle();
        }
        return isOpen;
    }

    /** Says that a stream is about to be reset, and that nothing was done for it. */
    synchronized void refuse(int stream) {
        if (answers.contains(stream)) {
            refused.add(stream);
        }
    }

    /** The error code with which the server resets a stream. */
    synchronized int resetCode(int stream) {
        if (refused.contains(stream)) {
            return Http2Frame.REFUSED_STREAM;
        }
        return answers.contains(stream) ? Http2Frame.INTERNAL_ERROR : Http2Frame.NO_ERROR;
    }

    /** As {@link RecentResets#count}. */
    synchronized int resets(long now) {
        return resets.count(now);
    }

    /** How many requests are not answered to their end. */
    synchronized int unanswered() {
        return answers.size();
    }

    synchronized boolean isUnanswered(int stream) {
        return answers.contains(stream);
    }

    private void endIfIdle() {
        if (requests.isEmpty() && answers.isEmpty()) {
            activity.ends();
        }
    }

    /** The newest stream that the client has opened. */
    synchronized int latest() {
        return latest;
    }
}
