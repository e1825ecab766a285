package io.trivet.client.http.wire;

import java.io.EOFException;
import java.net.ProtocolException;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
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

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.([01]) ([1-9][0-9]{2})( .*)?", Pattern.DOTALL);
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
    private static final Pattern CHUNK_SIZE = Pattern.compile("([0-9A-Fa-f]{1,15})[ \t]*(;.*)?", Pattern.DOTALL);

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
    private final Map<String, List<String>> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final BodyBuffer body = new BodyBuffer();
    private Part part = Part.STATUS;
    private int status;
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

    /** Must be called when the server has closed the connection. */
    void endOfInput() throws EOFException {
        if (part == Part.BODY_UNTIL_CLOSE) {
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
                String whole = line.toString().trim();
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
        isPersistent = match.group(1).equals("1");
        status = Integer.parseInt(match.group(2));
        fields.clear();
        return Part.HEADER;
    }

    private Part afterHeader(String text) throws ProtocolException {
        int colon = text.indexOf(':');
        require(colon > 0, "a header of the response has no name");
        fields.computeIfAbsent(text.substring(0, colon).trim(), name -> new ArrayList<>())
                .add(text.substring(colon + 1).trim());
        return Part.HEADER;
    }

    /** Finds the length of the body, as in RFC 9112, 6.3. */
    private Part afterHead() throws ProtocolException {
        if (status < 200) {
            return Part.STATUS; // an interim response
        }
        String encoding = field("Transfer-Encoding");
        String length = field("Content-Length");
        require(encoding.isEmpty() || encoding.equals("chunked"), "the response has an unknown Transfer-Encoding");
        require(length.isEmpty() || LENGTH.matcher(length).matches(), "the response has an invalid Content-Length");
        isPersistent &= !field("Connection").contains("close");
        headers = HttpHeaders.of(fields, (name, value) -> true);
        if (status == 204 || status == 304) {
            return Part.END;
        } else if (!encoding.isEmpty()) {
            return Part.CHUNK_SIZE;
        } else if (length.isEmpty()) {
            isPersistent = false;
            left = Long.MAX_VALUE;
            return Part.BODY_UNTIL_CLOSE;
        }
        left = Long.parseLong(length);
        if (!isStreamed()) {
            body.expecting(headers);
        }
        return left == 0 ? Part.END : Part.BODY;
    }

    private String field(String name) {
        return String.join(",", fields.getOrDefault(name, List.of())).toLowerCase(Locale.ROOT);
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
