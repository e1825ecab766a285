package io.trivet.statemachine;

import io.trivet.statemachine.command.Command.Transaction.ResponseFormat;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Counts the bytes that the records of a response take in the client's format. */
final class ResponseSize {
    /** The overhead of a record in JSON: field names, numbers and timestamps. */
    private static final int JSON_FIELDS = 210;

    private static final int PROTOBUF_FIELDS = 50;

    private static final int ESCAPED_CONTROL = "\\u0001".length();

    private final ResponseFormat format;
    private long bytes;

    ResponseSize(ResponseFormat format) {
        this.format = format;
    }

    void add(byte[] key, KeyRecord record) {
        bytes += format == ResponseFormat.PROTOBUF
                ? PROTOBUF_FIELDS + key.length + record.value().length
                : JSON_FIELDS + inJson(key) + record.contentType().length() + inJson(record.value());
    }

    long bytes() {
        return bytes;
    }

    boolean isTooLarge() {
        return bytes > format.maxBytes();
    }

    /** The size of a byte string in JSON. Text has some characters escaped; anything else is encoded in base64. */
    private static long inJson(byte[] bytes) {
        if (!isText(bytes)) {
            return (bytes.length + 2L) / 3 * 4;
        }
        long size = bytes.length;
        for (byte b : bytes) {
            if (b == '"' || b == '\\' || b == '\n' || b == '\r' || b == '\t') {
                size++;
            } else if (b >= 0 && b < ' ') {
                size += ESCAPED_CONTROL - 1;
            }
        }
        return size;
    }

    private static boolean isText(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        CharBuffer discarded = CharBuffer.allocate(Math.min(bytes.length, 4096));
        CoderResult result;
        do {
            result = decoder.decode(rest, discarded.clear(), true);
        } while (result.isOverflow());
        return !result.isError();
    }
}
