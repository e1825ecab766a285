package io.trivet.server.http.response;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The first parts of a long response, produced before the client could read them. Keeping them only saves producing
 * them again, so no more are kept once memory is short. Thread-safe.
 *
 * @param <P> a position between two parts
 */
public final class KeptParts<P> {
    /** The bytes of a part, and where the next one begins. */
    public record Encoded<P>(byte[] bytes, P nextPosition) {}

    private record Kept<P>(PartMemory.Blocks room, P nextPosition) {}

    private final PartMemory memory;
    private final Queue<Kept<P>> parts = new ArrayDeque<>();

    /** Set once a part is missing, because the parts that are kept must have no gap. */
    private boolean isFull;

    public KeptParts(PartMemory memory) {
        this.memory = memory;
    }

    /**
     * Keeps the next part, if there is memory for it and all before it were kept.
     *
     * @param bytes produces the part, which has that length; called only if it is kept
     */
    public synchronized void offer(int length, Supplier<byte[]> bytes, P nextPosition) {
        PartMemory.Blocks room = isFull ? null : memory.tryTake(length);
        if (room == null) {
            isFull = true;
        } else {
            parts.add(new Kept<>(room, nextPosition));
            room.write(bytes.get());
        }
    }

    /** Removes and returns the first part; null when none is left. */
    public synchronized @Nullable Encoded<P> poll() {
        if (parts.isEmpty()) {
            return null;
        }
        byte[] bytes = parts.element().room().read();
        Kept<P> first = parts.remove();
        first.room().release();
        return new Encoded<>(bytes, first.nextPosition());
    }

    /** Releases all memory, and keeps nothing from now on. */
    public synchronized void discard() {
        isFull = true;
        parts.forEach(kept -> kept.room().release());
        parts.clear();
    }
}
