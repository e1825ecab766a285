package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.snapshot.Snapshots;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * JRaft settings that exist only once per process: its buffers for snapshots and entries, and the pool that runs
 * closures. This is the only place in this module with static state that lasts.
 */
public final class JRaftGlobals {

    private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

    static {
        // Parts of a snapshot are read into a buffer of this size. It grows by the same size and is copied each time:
        // with JRaft's default of 1 KiB, a thousand times for one message.
        System.setProperty("jraft.byte_buf.size", Integer.toString(Snapshots.PART_BYTES));
        // JRaft would keep the buffers of sent entries for reuse, 256 for each thread and each as large as it ever was:
        // a leader that replicates long values would hold hundreds of megabytes.
        System.setProperty("jraft.max_collector_size_per_thread", "0");
    }

    private JRaftGlobals() {}

    /** Has the calling thread, which is none of JRaft's, verify entries with the faster checksum from now on. */
    public static void useFastChecksums() {
        SlicedCrc64.useOnThisThread();
    }

    /** Applies the settings that all groups share; must be called before anything of JRaft is used. */
    public static void load() {
        // initializing this class does it
    }

    /**
     * Gives the group a thread pool with a queue. JRaft's own pool has none: under load it refuses tasks, and
     * replication stops for good while heartbeats go on (sofa-jraft #1271, #1272). The queue is bounded by the writes
     * in flight. JRaft keeps the pool for as long as the process runs, so it does not come from a node's scheduler.
     */
    static void prepareGroup(String groupId) {
        if (!GROUPS.add(groupId)) {
            return;
        }
        int threads = Math.max(2, Runtime.getRuntime().availableProcessors());
        ThreadPoolsFactory.registerThreadPool(groupId, Threads.pool("trivet-raft-closure", threads));
    }
}
