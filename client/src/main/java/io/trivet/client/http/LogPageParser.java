package io.trivet.client.http;

import io.trivet.client.admin.LogPage;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Reads the body of {@code GET /v1/log}, which the node's {@code LogPageFormat} describes. */
public final class LogPageParser {
    private static final int VERSION = 1;
    private static final int HAS_MORE = 1;
    private static final int IS_EXACT = 2;
    private static final int HAS_PREVIOUS = 4;

    private LogPageParser() {}

    /**
     * @throws IOException when the body is not exactly one page
     */
    public static LogPage parse(byte[] body) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(body);
        try {
            require(in.get() == VERSION, "is no page that this client knows; is the node of a later release?");
            LogPage page = page(in);
            require(!in.hasRemaining(), "goes on after its last entry");
            return page;
        } catch (BufferUnderflowException e) {
            throw new IOException("is truncated", e);
        }
    }

    private static LogPage page(ByteBuffer in) throws IOException {
        String cluster = StandardCharsets.UTF_8.decode(bytes(in)).toString();
        String incarnation = StandardCharsets.UTF_8.decode(bytes(in)).toString();
        Instant time = Instant.ofEpochMilli(in.getLong());
        long last = in.getLong();
        long revision = in.getLong();
        int flags = in.get();
        LogPage.Previous previous = new LogPage.Previous(in.getLong(), in.getLong(), in.getLong());
        List<LogPage.Entry> entries = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            entries.add(new LogPage.Entry(in.getLong(), in.getLong(), bytes(in)));
        }
        return new LogPage(
                cluster,
                incarnation,
                time,
                (flags & HAS_PREVIOUS) != 0 ? previous : null,
                entries,
                last,
                (flags & HAS_MORE) != 0,
                revision,
                (flags & IS_EXACT) != 0);
    }

    private static ByteBuffer bytes(ByteBuffer in) throws IOException {
        int length = in.getInt();
        require(length >= 0 && length <= in.remaining(), "is truncated");
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return bytes;
    }

    private static void require(boolean holds, String problem) throws IOException {
        if (!holds) {
            throw new IOException(problem);
        }
    }
}
