package io.trivet.server.http.message;

import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.history.HistoryRequest;
import java.util.Base64;

/**
 * Where a history continues, with all the parameters of its first request. Like a {@link ListCursor}, any node understands it, and it is
 * neither a secret nor a permission.
 */
public record HistoryCursor(HistoryRequest request, Consistency consistency) {
    /** It differs from the version of a list's cursor, so that neither is taken for the other. */
    private static final int VERSION = 0x41;

    public String encode() {
        byte[] bytes = new ByteWriter(64)
                .unsignedByte(VERSION)
                .bytes(request.range().start())
                .bool(request.range().isKey())
                .number(request.before().revision())
                .count(request.before().ordinal())
                .bool(request.withValues())
                .bool(consistency == Consistency.STALE)
                .toBytes();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** @throws ProblemException 400 when the text is not such a cursor */
    public static HistoryCursor decode(String text, int limit, long maxBytes) {
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text), "cursor");
            in.check(in.unsignedByte() == VERSION, "its version");
            byte[] start = in.bytes();
            KeyRange range = in.bool() ? KeyRange.ofKey(start) : KeyRange.ofPrefix(start);
            in.check(start.length > 0 || !range.isKey(), "its key");
            HistoryRequest request =
                    new HistoryRequest(range, new ChangePosition(in.counter(), in.size()), in.bool(), limit, maxBytes);
            HistoryCursor cursor = new HistoryCursor(request, in.bool() ? Consistency.STALE : Consistency.LINEARIZABLE);
            in.end();
            return cursor;
        } catch (IllegalArgumentException | StoreException e) {
            throw ErrorResponses.badRequest(
                    "invalid_cursor", "the cursor is not one that a history has given, or is cut short");
        }
    }
}
