package io.trivet.server.memory;

/**
 * The memory of a node at one moment, in bytes.
 *
 * @param heap after a full collection
 * @param direct without the buffers that are kept for reuse
 * @param reserved the sum of the node's pools and quotas
 */
record Sample(long heap, long direct, long reserved) {

    static Sample parse(String text) {
        String[] numbers = text.split(" ", -1);
        return new Sample(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), Long.parseLong(numbers[2]));
    }

    String format() {
        return heap + " " + direct + " " + reserved;
    }

    Sample minus(Sample other) {
        return new Sample(heap - other.heap, direct - other.direct, reserved - other.reserved);
    }

    /** Whether the heap or the direct memory exceeds a limit. */
    boolean exceeds(long bytes) {
        return heap > bytes || direct > bytes;
    }

    long unreservedHeap() {
        return heap - reserved;
    }

    @Override
    public String toString() {
        return "heap %,d KiB, direct %,d KiB, reserved %,d KiB".formatted(heap >> 10, direct >> 10, reserved >> 10);
    }
}
