package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.util.RecyclableByteBufferList;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.snapshot.Snapshots;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * JRaft settings that exist only once per process: its buffers for snapshots and entries, and the pool that runs
 * closures. This is the only place in this module with long-lived static state.
 */
public final class JRaftGlobals {

    private static final Map<String, ThreadPoolExecutor> POOLS = new ConcurrentHashMap<>();

    static {
        Properties before = (Properties) System.getProperties().clone();
        Map<String, String> settings = Map.of(
                // Parts of a snapshot are read into a buffer of this size. It grows in steps of this size, and is
                // copied each time: with the default of 1 KiB, a thousand times for one message.
                "jraft.byte_buf.size",
                Integer.toString(Snapshots.PART_BYTES),
                // JRaft would keep the buffers of sent entries, 256 for each thread and each as large as it
                // ever was: a leader that replicates long values would hold hundreds of megabytes.
                // Its other pools of objects grow with the threads, and can leak (sofa-jraft #1240).
                "jraft.recyclers.maxCapacityPerThread",
                "0",
                // Each address that a member ever had takes the next of these threads, by default up to two for each
                // processor.
                "jraft.append.entries.threads.send",
                "16");
        System.getProperties().putAll(settings);
        // These classes read the properties once. Load them now, and then restore the values of the embedding
        // application.
        Utils.cpus();
        RecyclableByteBufferList.newInstance().recycle();
        settings.keySet().forEach(key -> System.getProperties().compute(key, (same, ours) -> before.get(key)));
    }

    private JRaftGlobals() {}

    /** Makes the calling thread, which is not one of JRaft's, verify entries with the faster checksum from now on. */
    public static void useFastChecksums() {
        SlicedCrc64.useOnThisThread();
    }

    /** Applies the settings that all groups share; must be called before anything of JRaft is used. */
    public static void load() {
        // initializing this class does it
    }

    /**
     * Gives the group a thread pool with a queue. JRaft's own pool has none: under load it refuses tasks, and
     * replication stops for good while heartbeats continue (sofa-jraft #1271, #1272). The queue is bounded by the
     * writes in flight. JRaft keeps the pool for as long as the process runs, so it does not come from a node's
     * scheduler.
     */
    static void prepareGroup(String groupId) {
        POOLS.computeIfAbsent(groupId, id -> {
                    ThreadPoolExecutor pool = Threads.pool(
                            "trivet-raft-closure",
                            Math.max(2, Runtime.getRuntime().availableProcessors()));
                    ThreadPoolsFactory.registerThreadPool(id, pool);
                    return pool;
                })
                .setKeepAliveTime(30, TimeUnit.SECONDS);
    }

    /**
     * Stops a node with an extra thread in the group's pool. JRaft blocks one there until the node's closures have run,
     * so nodes that stop together could block all threads. Idle threads exit soon afterwards, and the pool still serves
     * other nodes.
     */
    static void stopNode(String groupId, Runnable stop) {
        ThreadPoolExecutor pool = Objects.requireNonNull(POOLS.get(groupId));
        pool.setKeepAliveTime(500, TimeUnit.MILLISECONDS);
        addThreads(pool, 1);
        try {
            stop.run();
        } finally {
            addThreads(pool, -1);
        }
    }

    private static synchronized void addThreads(ThreadPoolExecutor pool, int threads) {
        pool.setMaximumPoolSize(Integer.MAX_VALUE); // with an unbounded queue, only the core size counts
        pool.setCorePoolSize(pool.getCorePoolSize() + threads);
    }
}
