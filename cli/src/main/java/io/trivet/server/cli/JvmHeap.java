package io.trivet.server.cli;

import io.trivet.server.Heap;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/** Measures what the garbage collector leaves of this JVM's heap, on the JVM's notification thread. */
final class JvmHeap implements Heap {
    /** The launcher's old generation is 87 % of the heap. With more than that in use, every collection is a full one. */
    private static final int NEARLY_FULL_PERCENT = 85;

    /** A node that refuses its clients may not collect by itself for long, so it is made to after this time. */
    private static final Duration COLLECT_AGAIN = Duration.ofSeconds(5);

    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    private final AtomicBoolean isCollectionDue = new AtomicBoolean();
    private final TimerThread timer;

    JvmHeap(Scheduler scheduler) {
        this.timer = scheduler.timer("trivet-heap");
    }

    @Override
    public void measure(Listener listener) {
        List<String> names = pools.stream().map(MemoryPoolMXBean::getName).toList();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (List.of(collector.getMemoryPoolNames()).containsAll(names)
                    && collector instanceof NotificationEmitter whole) {
                whole.addNotificationListener((collection, none) -> collected(collection, listener), null, null);
            }
        }
    }

    /** False for a collection that leaves garbage, as most of G1's do; it cannot prove that the heap is nearly full. */
    private static boolean isFull(Notification collection) {
        return "end of major GC".equals(((CompositeData) collection.getUserData()).get("gcAction"));
    }

    private void collected(Notification collection, Listener listener) {
        long used = pools.stream()
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        boolean isNearlyFull = used > Runtime.getRuntime().maxMemory() / 100 * NEARLY_FULL_PERCENT;
        if (!isNearlyFull || isFull(collection)) {
            listener.collected(isNearlyFull);
        }
        if (isNearlyFull && isCollectionDue.compareAndSet(false, true)) {
            timer.after(COLLECT_AGAIN.toNanos(), () -> {
                isCollectionDue.set(false);
                System.gc();
            });
        }
    }
}
