package io.trivet.bench.load.watch;

import io.netty.buffer.ByteBuf;

/**
 * Extracts the revisions from a stream of server-sent events. The first id has no data, and is the watch's start. Each
 * later event with data is a change.
 */
final class EventParser {

    private final WatchListener listener;
    private int column;
    private byte first;
    private long id;

    /** Whether the line has reached the incarnation, which follows the revision in an id. */
    private boolean isAfterRevision;

    private boolean hasBegun;

    EventParser(WatchListener listener) {
        this.listener = listener;
    }

    /** Reads the next part of the stream, which may end anywhere. */
    void read(ByteBuf part) {
        while (part.isReadable()) {
            if (column > 0 && first == 'd') {
                int end = part.indexOf(part.readerIndex(), part.writerIndex(), (byte) '\n');
                part.readerIndex(end < 0 ? part.writerIndex() : end);
            }
            if (part.isReadable()) {
                read(part.readByte());
            }
        }
    }

    private void read(byte next) {
        if (next == '\n') {
            endLine();
            column = 0;
            return;
        } else if (column == 0) {
            first = next;
            isAfterRevision = false;
        } else if (next == '@') {
            isAfterRevision = true;
        } else if (first == 'i' && !isAfterRevision && next >= '0' && next <= '9') {
            id = id * 10 + next - '0';
        }
        column++;
    }

    private void endLine() {
        if (column == 0) {
            id = 0;
        } else if (first == 'd') {
            listener.changed(id);
        } else if (first == 'i' && !hasBegun) {
            hasBegun = true;
            listener.begun(id);
        }
    }
}
