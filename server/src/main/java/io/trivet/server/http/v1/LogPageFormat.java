package io.trivet.server.http.v1;

import io.trivet.server.raft.read.LogPage;
import io.trivet.statemachine.command.Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Objects;

/**
 * The body of {@code GET /v1/log}. Numbers are big-endian, and have 8 bytes unless a length is given. Bytes and UTF-8 text follow their
 * length (4).
 *
 * <ol>
 *   <li>the version (1);
 *   <li>the cluster's id and its incarnation;
 *   <li>the node's time in Unix milliseconds, the last index, and the revision;
 *   <li>flags (1): 1 if there is more, 2 if the revision is exact, 4 if the previous entry is known;
 *   <li>that entry's index, term and clock, or zeros;
 *   <li>the number of entries (4), and for each its index, term and bytes.
 * </ol>
 */
final class LogPageFormat {
    private static final byte VERSION = 1;
    private static final int HAS_MORE = 1;
    private static final int IS_EXACT = 2;
    private static final int HAS_PREVIOUS = 4;
    private static final int HEAD_BYTES = 1 + 2 * 4 + 3 * 8 + 1 + 3 * 8 + 4;
    private static final int ENTRY_HEAD_BYTES = 8 + 8 + 4;

    private LogPageFormat() {}

    static byte[] encode(String cluster, String incarnation, Instant time, LogPage page) {
        byte[] clusterBytes = cluster.getBytes(StandardCharsets.UTF_8);
        byte[] incarnationBytes = incarnation.getBytes(StandardCharsets.UTF_8);
        int entryBytes = page.entries().stream()
                .mapToInt(entry -> ENTRY_HEAD_BYTES + entry.data().remaining())
                .sum();
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + clusterBytes.length + incarnationBytes.length + entryBytes);
        out.put(VERSION);
        out.putInt(clusterBytes.length).put(clusterBytes);
        out.putInt(incarnationBytes.length).put(incarnationBytes);
        out.putLong(time.toEpochMilli()).putLong(page.last()).putLong(page.revision());
        out.put(flags(page));
        LogPage.Previous previous = Objects.requireNonNullElse(page.previous(), new LogPage.Previous(0, 0, 0));
        out.putLong(previous.index()).putLong(previous.term()).putLong(previous.wallMillis());
        out.putInt(page.entries().size());
        for (Entry entry : page.entries()) {
            out.putLong(entry.index()).putLong(entry.term());
            out.putInt(entry.data().remaining()).put(entry.data().duplicate());
        }
        return out.array();
    }

    private static byte flags(LogPage page) {
        return (byte) ((page.hasMore() ? HAS_MORE : 0)
                | (page.isExact() ? IS_EXACT : 0)
                | (page.previous() != null ? HAS_PREVIOUS : 0));
    }
}
