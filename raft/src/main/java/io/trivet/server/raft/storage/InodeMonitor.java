package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.Inodes;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last count of a disk's inodes, because each count starts a process. While they cannot be counted, they are
 * taken as unlimited.
 */
public final class InodeMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(InodeMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The interval while so many inodes are free that no program could use them up in that time. */
    private static final Duration LONG_INTERVAL = Duration.ofSeconds(10);

    private static final long MAX_IN_LONG_INTERVAL = 1_000_000;

    private final Scheduler scheduler;
    private final LogDisk disk;
    private volatile Inodes last = Inodes.UNLIMITED;
    private long dueAt;
    private boolean failed;

    public InodeMonitor(Scheduler scheduler, LogDisk disk) {
        this.scheduler = scheduler;
        this.disk = disk;
        this.dueAt = scheduler.nanoTime();
    }

    /** The last count. Thread-safe. */
    Inodes last() {
        return last;
    }

    /** Counts again if that is due, and returns the last count. One thread at a time, which it may block. */
    public Inodes refresh() {
        if (scheduler.nanoTime() - dueAt >= 0) {
            last = count();
            dueAt = scheduler.nanoTime() + (last.free() > MAX_IN_LONG_INTERVAL ? LONG_INTERVAL : INTERVAL).toNanos();
        }
        return last;
    }

    private Inodes count() {
        try {
            Inodes counted = disk.inodes();
            failed = false;
            return counted;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn(
                        "this node cannot count the free inodes of its disk, and exits if they run out: {}",
                        e.getMessage());
            }
            failed = true;
            return Inodes.UNLIMITED;
        }
    }
}
