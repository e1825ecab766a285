package io.trivet.statemachine.disk;

/** The space that is left for a store's files. Thread-safe. */
public interface StoreDisk {
    /** No limit. Meant for tools, which should fail on a full disk rather than wait for space. */
    StoreDisk UNLIMITED = () -> Long.MAX_VALUE;

    long freeBytes();

    /** Whether there are inodes for a flush or a compaction. */
    default boolean canMakeFiles() {
        return true;
    }
}
