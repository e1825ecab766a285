package io.trivet.server.cli;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import javax.management.NotificationEmitter;

/**
 * Keeps garbage from growing the heap. The serial collector of JDK 17 collects the old generation before that grows much. The one of JDK 25
 * waits until the heap has reached its limit, so a node would take 512 MB in the end for 20 MB that it needs. Other collectors are left alone.
 */
final class HeapGrowth {
    /** A smaller old generation is not worth a pause. */
    private static final long MIN_BYTES = 48 << 20;
    /** Nor is less growth since the last one. */
    private static final long MIN_GROWTH_BYTES = 32 << 20;

    private HeapGrowth() {}

    /** From now on, checks the old generation after each young collection, on the JVM's thread for notifications. */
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

    /** What {@code -Xms} has set aside may always be filled. */
    private static void collectIfGrown(MemoryPoolMXBean old) {
        MemoryUsage now = old.getUsage();
        long live = old.getCollectionUsage().getUsed();
        long grown = live + Math.max(MIN_GROWTH_BYTES, live / 2);
        if (now.getUsed() > Math.max(grown, Math.max(MIN_BYTES, now.getInit()))) {
            System.gc();
        }
    }
}
