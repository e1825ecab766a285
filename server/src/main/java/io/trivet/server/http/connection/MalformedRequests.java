package io.trivet.server.http.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.StreamSinkConduit;

/**
 * Explains the error to clients whose request Undertow's parser refuses. No handler sees such a request, and Undertow's
 * response is always the same, without a body. Only the first write after a request was due is replaced, so that a
 * stored value is never mistaken for that response.
 */
final class MalformedRequests extends AbstractStreamSinkConduit<StreamSinkConduit> {
    private static final ByteBuffer UNDERTOW_RESPONSE =
            ByteBuffer.wrap("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));

    private static final byte[] MALFORMED_RESPONSE = RawProblems.badRequest("""
            {"type":"urn:trivet:problem:malformed_request","title":"The request is malformed","status":400,"detail":"the request is not valid HTTP. \
            In a path or query a % must be followed by two hexadecimal digits, and some characters have to be encoded so. A header has no carriage return. \
            The head has at most 100 headers, and 64 KiB plus six times limits.max_key","code":"malformed_request","outcome":"not_applied"}
            """);

    private static final byte[] BAD_HOST_RESPONSE = RawProblems.badRequest("""
            {"type":"urn:trivet:problem:malformed_request","title":"The request is malformed","status":400,"detail":"HTTP/1.1 needs one header \
            Host with a valid name or address, and a port from 1 to 65535 if it has one","code":"malformed_request","outcome":"not_applied"}
            """);

    private volatile boolean isRequestDue = true;

    /** The replacement response, once its writing has begun. */
    private @Nullable ByteBuffer response;

    private MalformedRequests(StreamSinkConduit next) {
        super(next);
    }

    /** Must be called before anything is written. */
    static MalformedRequests install(StreamConnection connection) {
        ConduitStreamSinkChannel channel = connection.getSinkChannel();
        MalformedRequests added = new MalformedRequests(channel.getConduit());
        channel.setConduit(added);
        return added;
    }

    /** Marks the next write as the start of the response to a new request. */
    void expectNext() {
        isRequestDue = true;
    }

    /** The replacement for one of Undertow's own responses; null if the response is from a handler. */
    private static byte @Nullable [] replacement(ByteBuffer response) {
        if (response.equals(UNDERTOW_RESPONSE)) {
            return MALFORMED_RESPONSE;
        }
        int status = response.position() + "HTTP/1.1 ".length();
        boolean isOfHost = response.limit() > status + 4
                && response.get(status) == '4'
                && response.get(status + 1) == '0'
                && response.get(status + 2) == '0'
                && response.get(status + 4) != 'B'; // only a refused Host has a reason other than "Bad Request"
        return isOfHost ? BAD_HOST_RESPONSE : null;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        byte[] replacement = isRequestDue ? replacement(from) : null;
        if (replacement == null) {
            isRequestDue = false;
            return next.write(from);
        }
        ByteBuffer ours = response == null ? ByteBuffer.wrap(replacement) : response;
        response = ours;
        next.write(ours);
        if (ours.hasRemaining()) {
            return 0; // Undertow tries again when there is room
        }
        int taken = from.remaining();
        from.position(from.limit());
        return taken;
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        isRequestDue = false;
        return next.write(from, offset, length);
    }

    @Override
    public int writeFinal(ByteBuffer from) throws IOException {
        isRequestDue = false;
        return next.writeFinal(from);
    }

    @Override
    public long writeFinal(ByteBuffer[] from, int offset, int length) throws IOException {
        isRequestDue = false;
        return next.writeFinal(from, offset, length);
    }
}
