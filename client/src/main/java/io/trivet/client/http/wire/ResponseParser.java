package io.trivet.client.http.wire;

import java.io.EOFException;
import java.net.ProtocolException;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses one response (RFC 9112) from pieces of any size. Not thread-safe. Messages quote nothing of it, as it may have
 * secrets.
 */
final class ResponseParser {
    /** A {@code Location} may have a key of 128 KiB, in three characters for each byte. */
    private static final int MAX_HEAD_BYTES = 1 << 20;

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.([0-9]) ([1-9][0-9]{2})( .*)?", Pattern.DOTALL);
    private static final Pattern LENGTH = Pattern.compile("0*[0-9]{1,18}");
    private static final Pattern CHUNK_SIZE = Pattern.compile("0*([0-9A-Fa-f]{1,15})[ \t]*(;.*)?", Pattern.DOTALL);

    private static final String INVALID_LENGTH = "the response has an invalid Content-Length";

    private enum Part {
        STATUS,
        HEADER,
        BODY,
        BODY_UNTIL_CLOSE,
        CHUNK_SIZE,
        CHUNK,
        CHUNK_END,
        TRAILER,
        END
    }

    private final boolean mayBeStreamed;
    private final StringBuilder line = new StringBuilder();
    private final BodyBuffer body = new BodyBuffer();
    private Part part = Part.STATUS;
    private boolean isHttp10;
    private int status;
    private HeaderSection fields = new HeaderSection();
    private @Nullable HttpHeaders headers;
    private boolean isPersistent;

    /** The bytes since the start, or since the last byte of the body. */
    private int lineBytes;

    /** The bytes that the body or the chunk still lacks. */
    private long left;

    /** @param mayBeStreamed whether the body of a 200 is taken in pieces */
    ResponseParser(boolean mayBeStreamed) {
        this.mayBeStreamed = mayBeStreamed;
    }

    /** Consumes bytes up to the end of the response. The buffer must have an array. */
    void parse(ByteBuffer in) throws ProtocolException {
        while (in.hasRemaining() && part != Part.END) {
            switch (part) {
                case BODY -> readBody(in, Part.END);
                case BODY_UNTIL_CLOSE -> readBody(in, Part.BODY_UNTIL_CLOSE);
                case CHUNK -> readBody(in, Part.CHUNK_END);
                case STATUS, HEADER, CHUNK_SIZE, CHUNK_END, TRAILER, END -> readLine(in);
            }
        }
    }

    /**
     * Must be called when the connection has ended.
     *
     * @param mayBeTruncated whether TLS has ended without {@code close_notify}, which leaves a body without a length incomplete (9.8)
     */
    void endOfInput(boolean mayBeTruncated) throws EOFException {
        if (part == Part.BODY_UNTIL_CLOSE && !mayBeTruncated) {
            part = Part.END;
        } else if (part != Part.END) {
            throw new EOFException("the connection was closed "
                    + (part == Part.STATUS && lineBytes == 0 ? "without a response" : "during the response"));
        }
    }

    private void readBody(ByteBuffer in, Part next) {
        int count = (int) Math.min(left, in.remaining());
        body.write(in.array(), in.arrayOffset() + in.position(), count);
        in.position(in.position() + count);
        left -= count;
        lineBytes = 0;
        if (left == 0) {
            part = next;
        }
    }

    private void readLine(ByteBuffer in) throws ProtocolException {
        while (in.hasRemaining()) {
            char next = (char) (in.get() & 0xFF);
            require(++lineBytes <= MAX_HEAD_BYTES, "the headers of the response exceed 1 MiB");
            if (next == '\n') {
                boolean hasCr = !line.isEmpty() && line.charAt(line.length() - 1) == '\r';
                // A bare LF may end only the status line and fields (2.2). Otherwise a short chunk could take the CR as
                // its data.
                require(
                        hasCr || (part != Part.CHUNK_SIZE && part != Part.CHUNK_END),
                        "a chunk of the response lacks its CRLF");
                String whole = line.substring(0, line.length() - (hasCr ? 1 : 0));
                line.setLength(0);
                part = afterLine(whole);
                return;
            }
            line.append(next);
        }
    }

    private Part afterLine(String text) throws ProtocolException {
        return switch (part) {
            case STATUS -> afterStatus(text);
            case HEADER -> text.isEmpty() ? afterHead() : afterHeader(text);
            case CHUNK_SIZE -> afterChunkSize(text);
            case CHUNK_END -> {
                require(text.isEmpty(), "a chunk of the response is longer than its size");
                yield Part.CHUNK_SIZE;
            }
            case TRAILER -> text.isEmpty() ? Part.END : Part.TRAILER;
            case BODY, BODY_UNTIL_CLOSE, CHUNK, END -> throw new AssertionError(part);
        };
    }

    private Part afterStatus(String text) throws ProtocolException {
        Matcher match = STATUS.matcher(text);
        require(match.matches(), "it does not speak HTTP/1.1");
        isHttp10 = match.group(1).equals("0");
        status = Integer.parseInt(match.group(2));
        require(status != 101, "it switches to another protocol");
        fields = new HeaderSection();
        return Part.HEADER;
    }

    private Part afterHeader(String text) throws ProtocolException {
        fields.add(text);
        return Part.HEADER;
    }

    /** Finds the length of the body, as in RFC 9112, 6.3. */
    private Part afterHead() throws ProtocolException {
        if (status < 200) {
            return Part.STATUS; // an interim response
        }
        isPersistent = !isHttp10 && !fields.elements("Connection").contains("close");
        Part next = status == 204 || status == 304 ? Part.END : startOfBody();
        headers = fields.toHeaders();
        if (next == Part.BODY && !isStreamed()) {
            body.expecting(left);
        }
        return next;
    }

    private Part startOfBody() throws ProtocolException {
        if (fields.has("Transfer-Encoding")) {
            require(!isHttp10, "the response has a Transfer-Encoding, which HTTP/1.0 lacks");
            require(
                    fields.elements("Transfer-Encoding").equals(List.of("chunked")),
                    "the response has an unknown Transfer-Encoding");
            isPersistent &= !fields.has("Content-Length"); // the server may disagree on where the next response begins
            return Part.CHUNK_SIZE;
        } else if (fields.has("Content-Length")) {
            left = contentLength();
            return left == 0 ? Part.END : Part.BODY;
        }
        isPersistent = false;
        left = Long.MAX_VALUE;
        return Part.BODY_UNTIL_CLOSE;
    }

    /** A proxy may have repeated the value. */
    private long contentLength() throws ProtocolException {
        long length = -1;
        for (String text : fields.elements("Content-Length")) {
            require(LENGTH.matcher(text).matches() && (length < 0 || length == Long.parseLong(text)), INVALID_LENGTH);
            length = Long.parseLong(text);
        }
        require(length >= 0, INVALID_LENGTH);
        return length;
    }

    private Part afterChunkSize(String text) throws ProtocolException {
        Matcher match = CHUNK_SIZE.matcher(text);
        require(match.matches(), "a chunk of the response has an invalid size");
        left = Long.parseLong(match.group(1), 16);
        return left == 0 ? Part.TRAILER : Part.CHUNK;
    }

    private static void require(boolean holds, String problem) throws ProtocolException {
        if (!holds) {
            throw new ProtocolException(problem);
        }
    }

    int status() {
        return status;
    }

    /** Returns null until all headers have arrived. */
    @Nullable HttpHeaders headers() {
        return headers;
    }

    boolean isStreamed() {
        return mayBeStreamed && headers != null && status == 200;
    }

    /** The bytes of the body that were parsed and not taken yet. */
    BodyBuffer body() {
        return body;
    }

    boolean isComplete() {
        return part == Part.END;
    }

    /** Whether the server takes another request on this connection. */
    boolean isPersistent() {
        return isPersistent;
    }
}
