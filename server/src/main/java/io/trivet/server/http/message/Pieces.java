package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.primitives.Bytes;
import io.trivet.server.flow.FlowLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Content that may be too long for memory, as a sequence of short pieces that are produced on demand. It can be
 * iterated several times.
 */
@FunctionalInterface
public interface Pieces extends Iterable<byte[]> {

    static Pieces of(String text) {
        return () -> once(text.getBytes(StandardCharsets.UTF_8));
    }

    static Pieces of(JsonNode json) {
        return () -> once(Json.bytes(out -> out.writeTree(json)));
    }

    /** The fields of a JSON object or the elements of an array, without the brackets around them. */
    static Pieces inside(JsonNode container) {
        return () -> {
            byte[] json = Json.bytes(out -> out.writeTree(container));
            return once(Arrays.copyOfRange(json, 1, json.length - 1));
        };
    }

    /** An iterator that does not keep its piece once it has returned it. That memory would not be counted. */
    private static Iterator<byte[]> once(byte[] piece) {
        return Iterables.consumingIterable(new ArrayDeque<>(List.of(piece))).iterator();
    }

    static Pieces concat(Pieces... all) {
        return Iterables.concat(all)::iterator;
    }

    /** Separates elements with commas. */
    static Pieces list(Iterable<Pieces> elements) {
        return listIfAny("", elements, "");
    }

    /** Separates elements with commas, and encloses them. Is empty if there are no elements. */
    static Pieces listIfAny(String open, Iterable<Pieces> elements, String close) {
        return () -> {
            Iterator<Pieces> each = elements.iterator();
            if (!each.hasNext()) {
                return Collections.emptyIterator();
            }
            Iterator<String> separators = Iterators.concat(Iterators.singletonIterator(open), Iterators.cycle(","));
            return Iterators.concat(
                    Iterators.concat(Iterators.transform(
                            each,
                            element -> Iterators.concat(of(separators.next()).iterator(), element.iterator()))),
                    of(close).iterator());
        };
    }

    /**
     * Returns a JSON response with this content: whole if it is short, or else in parts. Produces the first part.
     *
     * @param executor produces the parts
     * @param close releases the source of the pieces; is called unless this method throws
     */
    default Response inJson(Map<String, String> headers, Executor executor, Runnable close) {
        Pieces line = concat(this, of("\n"));
        Iterator<byte[]> pieces = line.iterator();
        byte[] first = nextPart(pieces);
        if (pieces.hasNext()) { // the first part is produced again once there is memory for it
            return new Response(200, headers, Json.MEDIA_TYPE, new Body.InParts(line.parts(close), executor, Map.of()));
        }
        close.run();
        return new Response(200, headers, Json.MEDIA_TYPE, first);
    }

    /** @param close releases the source of the pieces; may be called more than once */
    default Body.Parts parts(Runnable close) {
        return new Body.Parts() {
            private @Nullable Iterator<byte[]> pieces;
            private int longestPiece;

            @Override
            public byte @Nullable [] next() {
                pieces = pieces == null ? Iterators.transform(iterator(), this::measured) : pieces;
                return pieces.hasNext() ? nextPart(pieces) : null;
            }

            private byte[] measured(byte[] piece) {
                longestPiece = Math.max(longestPiece, piece.length);
                return piece;
            }

            // A source continues after an element of a piece.
            @Override
            public long positionBytes() {
                return longestPiece;
            }

            @Override
            public void close() {
                close.run();
            }
        };
    }

    private static byte[] nextPart(Iterator<byte[]> pieces) {
        List<byte[]> part = new ArrayList<>();
        for (long bytes = 0; bytes < FlowLimits.PART_BYTES && pieces.hasNext(); bytes += part.getLast().length) {
            part.add(pieces.next());
        }
        return Bytes.concat(part.toArray(byte[][]::new));
    }
}
