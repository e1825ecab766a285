package io.trivet.server.cli;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import javax.management.NotificationEmitter;

/**
 * Keeps garbage from growing the heap. The serial collector leaves the old generation alone until the heap has reached its limit, so a
 * node that needs 20 MB would eventually take 512 MB. Other collectors need no help.
 */
final class HeapGrowth {
    /** A smaller old generation is not worth a pause. */
    private static final long MIN_BYTES = 48 << 20;
    /** Less growth than this since the last full collection is not worth a pause. */
    private static final long MIN_GROWTH_BYTES = 32 << 20;

    private HeapGrowth() {}

    /** Starts checking the old generation after each young collection, on the JVM's notification thread. */
    static void limit() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals("Tenured Gen")) {
                for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                    if (collector.getName().equals("Copy") && collector instanceof NotificationEmitter young) {
                        young.addNotificationListener((collection, none) -> collectIfGrown(pool), null, null);
                    }
                }
            }
        }
    }

    /**
     * Runs a full collection if the old generation has grown enough. The space that {@code -Xms} has reserved may
     * always be filled.
     */
    private static void collectIfGrown(MemoryPoolMXBean old) {
        MemoryUsage now = old.getUsage();
        long live = old.getCollectionUsage().getUsed();
        long grown = live + Math.max(MIN_GROWTH_BYTES, live / 2);
        if (now.getUsed() > Math.max(grown, Math.max(MIN_BYTES, now.getInit()))) {
            System.gc();
        }
    }
}
