package io.trivet.server.http.message;

import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Where a list continues, with all the parameters of its first request. Any node understands it. It is neither a secret
 * nor a permission: a client could also request the range directly.
 *
 * @param request the rest of the list; its revision is 0 if the newest one is to be read
 */
public record ListCursor(ListRequest request, Consistency consistency) {
    private static final int VERSION = 1;
    private static final int REVERSE = 1;
    private static final int WITHOUT_VALUE = 2;
    private static final int STALE = 4;
    private static final int HAS_END = 8;

    public String encode() {
        byte[] end = request.range().end();
        int flags = (request.reverse() ? REVERSE : 0)
                | (request.detail() == Detail.WITHOUT_VALUE ? WITHOUT_VALUE : 0)
                | (consistency == Consistency.STALE ? STALE : 0)
                | (end != null ? HAS_END : 0);
        byte[] bytes = new ByteWriter(64)
                .unsignedByte(VERSION)
                .unsignedByte(flags)
                .number(request.revision())
                .bytes(request.range().start())
                .bytes(end == null ? new byte[0] : end)
                .number(request.folding().prefixLength())
                .bytes(request.folding().delimiter())
                .toBytes();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** @throws ProblemException 400 when the text is not a cursor */
    public static ListCursor decode(String text, int limit, long maxBytes) {
        try {
            ByteReader in =
                    new ByteReader(ByteBuffer.wrap(Base64.getUrlDecoder().decode(text)), "cursor");
            in.version(VERSION);
            int flags = in.unsignedByte();
            long revision = in.counter();
            byte[] start = in.bytes();
            byte[] end = in.bytes();
            int prefixLength = Math.toIntExact(in.counter());
            in.check(
                    prefixLength <= start.length
                            || ((flags & REVERSE) != 0 && prefixLength <= Limits.HIGHEST_KEY_BYTES),
                    "its prefix");
            Folding folding = new Folding(prefixLength, in.bytes());
            in.end();
            ListRequest request = new ListRequest(
                    new KeyRange(start, (flags & HAS_END) == 0 ? null : end),
                    revision,
                    (flags & REVERSE) != 0,
                    (flags & WITHOUT_VALUE) != 0 ? Detail.WITHOUT_VALUE : Detail.RECORD,
                    folding,
                    limit,
                    maxBytes);
            return new ListCursor(request, (flags & STALE) != 0 ? Consistency.STALE : Consistency.LINEARIZABLE);
        } catch (IllegalArgumentException | ArithmeticException | StoreException e) {
            throw ErrorResponses.badRequest(
                    "invalid_cursor", "the cursor is not one that a list has given, or is cut short");
        }
    }
}
