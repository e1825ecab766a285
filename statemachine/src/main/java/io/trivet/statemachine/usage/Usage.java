package io.trivet.statemachine.usage;

import java.util.List;

/**
 * What fills the store at one revision. Lists begin with the largest {@link Size#total}; equal ones are in the order of their keys.
 *
 * @param historyRevision a compaction up to this revision removes all the history that was counted; 0 without history
 * @param all the prefix of the query
 * @param records the keys that take the most, also deleted ones
 */
public record Usage(long revision, long historyRevision, Prefix all, List<Key> records) {
    /**
     * @param keys how many keys have a record
     * @param bytes the total length of these keys and their values
     * @param historyBytes the total length of the keys and values of overwritten or deleted records that are not
     *     compacted yet
     */
    public record Size(long keys, long bytes, long historyBytes) {
        public static final Size ZERO = new Size(0, 0, 0);

        public long total() {
            return bytes + historyBytes;
        }

        public Size plus(Size other) {
            return new Size(keys + other.keys, bytes + other.bytes, historyBytes + other.historyBytes);
        }
    }

    /** @param prefixes the largest prefixes of the next level */
    public record Prefix(byte[] prefix, Size size, List<Prefix> prefixes) {
        /** What is in none of {@link #prefixes}: smaller prefixes, and keys without a further slash. */
        public Size rest() {
            Size listed = prefixes.stream().map(Prefix::size).reduce(Size.ZERO, Size::plus);
            return new Size(
                    size.keys - listed.keys, size.bytes - listed.bytes, size.historyBytes - listed.historyBytes);
        }
    }

    public record Key(byte[] key, Size size) {}
}
