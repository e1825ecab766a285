package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;

/**
 * Which records to list, and how.
 *
 * @param range the keys
 * @param revision the revision to read at; 0 for the newest
 * @param reverse whether the last key comes first
 * @param detail how much of each record to return
 * @param folding which keys become folders
 * @param limit the maximum number of entries, at least 1
 * @param maxBytes a page ends with the entry that brings its keys and values to this size
 */
public record ListRequest(
        KeyRange range, long revision, boolean reverse, Detail detail, Folding folding, int limit, long maxBytes) {

    /** How much of each record a list returns. */
    public enum Detail {
        /** The whole record. */
        RECORD,
        /** Everything but the value. */
        WITHOUT_VALUE,
        /** Nothing: the page only counts the record. */
        COUNT
    }

    /**
     * Groups keys into folders. Keys with a delimiter after the prefix are listed as one folder, whose name ends with
     * the first such delimiter.
     *
     * @param prefixLength how many bytes of each key are its prefix
     * @param delimiter empty when no key is folded
     */
    public record Folding(int prefixLength, byte[] delimiter) {
        public static final Folding NONE = new Folding(0, new byte[0]);
    }

    public ListRequest withRevision(long other) {
        return new ListRequest(range, other, reverse, detail, folding, limit, maxBytes);
    }

    public ListRequest withLimit(int other) {
        return new ListRequest(range, revision, reverse, detail, folding, other, maxBytes);
    }

    public ListRequest withMaxBytes(long other) {
        return new ListRequest(range, revision, reverse, detail, folding, limit, other);
    }

    /** The request for the page after this one. */
    public ListRequest rest(ListResult.Page page) {
        return page.rest() == null
                ? this
                : new ListRequest(page.rest(), page.revision(), reverse, detail, folding, limit, maxBytes);
    }
}
