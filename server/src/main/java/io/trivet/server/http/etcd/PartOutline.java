package io.trivet.server.http.etcd;

import io.trivet.server.service.RangeReader;
import io.trivet.statemachine.HeldView.Gap;
import io.trivet.statemachine.cache.ValueRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An encoded {@link RangePart} without its long values, which is short enough to be kept until the client can receive
 * the part. Its bytes are the number of gaps, the gaps, and what is between them. Stateless.
 */
final class PartOutline {
    private static final int GAP_BYTES = Long.BYTES + 3 * Integer.BYTES;

    private PartOutline() {}

    /** How many bytes come before the fields. */
    static int headBytes(int gaps) {
        return Integer.BYTES + gaps * GAP_BYTES;
    }

    /** @param gaps in order, each with its offset in the whole part */
    static void writeHead(List<Gap> gaps, byte[] outline) {
        ByteBuffer out = ByteBuffer.wrap(outline).putInt(gaps.size());
        for (Gap gap : gaps) {
            ValueRef value = gap.value();
            out.putInt(gap.at())
                    .putLong(value.revision())
                    .putInt(value.ordinal())
                    .putInt(value.length());
        }
    }

    /** Fills in the values, and returns the whole part; null if the reader no longer has them. */
    static byte @Nullable [] fill(byte[] outline, RangeReader reader) {
        ByteBuffer in = ByteBuffer.wrap(outline);
        List<Gap> gaps = new ArrayList<>();
        int valueBytes = 0;
        for (int left = in.getInt(); left > 0; left--) {
            Gap gap = new Gap(in.getInt(), new ValueRef(in.getLong(), in.getInt(), in.getInt()));
            gaps.add(gap);
            valueBytes += gap.value().length();
        }
        byte[] part = new byte[in.remaining() + valueBytes];
        int at = 0;
        for (Gap gap : gaps) {
            in.get(part, at, gap.at() - at);
            at = gap.at() + gap.value().length();
        }
        in.get(part, at, part.length - at);
        return reader.readValues(gaps, part) ? part : null;
    }
}
