package io.trivet.server.raft.storage;

import io.trivet.server.config.NodeConfig.Limits;

/**
 * What the limits of a node allow on its disk. All sizes are bytes.
 *
 * @param maxStore the limit on the store's files
 * @param minFree what has to stay free beside any store
 */
record SpaceLimits(long maxStore, long minFree) {
    /** The configured minimum of free space is capped at 1/PART_OF_DISK of the disk. */
    private static final int PART_OF_DISK = 4;

    /** The reserve for compactions, for each byte of the store. */
    private static final double FOR_COMPACTION = 1.5;

    /**
     * Caps the reserve for compactions. One may rewrite all of a small store, but hardly more than 700 MiB of a large
     * one.
     */
    private static final long MAX_FOR_COMPACTION = 1L << 30;

    /** History leaves this share of {@link #maxStore} to new writes and to garbage. */
    private static final double STORE_HEADROOM = 0.125;

    /** History leaves this many times the reserve free. */
    private static final double DISK_HEADROOM = 1.25;

    static SpaceLimits of(Limits limits, LogDisk disk) {
        return new SpaceLimits(
                limits.maxStoreBytes(), Math.min(limits.minFreeDiskBytes(), disk.totalBytes() / PART_OF_DISK));
    }

    /** Returns these limits for a store whose files have some bytes that {@code limits.max_store} does not count. */
    SpaceLimits except(long uncounted) {
        return new SpaceLimits(maxStore + uncounted, minFree);
    }

    /** How much has to stay free beside a store of some size. */
    long reserveBeside(long store) {
        return Math.max(minFree, Math.min((long) (store * FOR_COMPACTION), MAX_FOR_COMPACTION));
    }

    /** The size of the largest store that is within the limits, if it and its reserve may take {@code space}. */
    long largestStore(long space) {
        return Math.min(maxStore, largestBeside(1, 1, space));
    }

    /** Like {@link #largestStore}, for the size above which history gives way. */
    long largestWithHistory(long space) {
        return Math.min((long) (maxStore * (1 - STORE_HEADROOM)), largestBeside(1, DISK_HEADROOM, space));
    }

    /**
     * Returns these limits for a store that leaves room for a second one of its size: the leader's snapshot, a repair's copy, or
     * the files that a backup holds.
     */
    SpaceLimits withRoomForCopy(long space) {
        return new SpaceLimits(Math.min(maxStore, largestWithCopy(space)), minFree);
    }

    /** Whether files of some size take more than history should leave to them, if there is to be room for a copy. */
    boolean crowdOutCopy(long files, long free) {
        return files > largestWithCopy(files + free) * (1 - STORE_HEADROOM);
    }

    private long largestWithCopy(long space) {
        return largestBeside(2, DISK_HEADROOM, space);
    }

    /** Whether less is free than history should leave. */
    boolean isDiskTight(long store, long free) {
        return free < DISK_HEADROOM * reserveBeside(store);
    }

    /** Solves {@code stores * store + reserves * reserveBeside(store) = space}. Negative if not even the reserves fit. */
    private long largestBeside(int stores, double reserves, long space) {
        double forCompaction = Math.max(
                space / (stores + reserves * FOR_COMPACTION), (space - reserves * MAX_FOR_COMPACTION) / stores);
        return (long) Math.min((space - reserves * minFree) / stores, forCompaction);
    }
}
