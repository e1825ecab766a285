package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.TimerThread;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The system's scheduler, for one start. Some pools stay open for late tasks; once this is closed, their idle threads
 * exit.
 */
final class NodeScheduler implements Scheduler, AutoCloseable {
    private final List<ThreadPoolExecutor> pools = new CopyOnWriteArrayList<>();

    @Override
    public long nanoTime() {
        return SystemScheduler.INSTANCE.nanoTime();
    }

    @Override
    public Timeout at(long nanoTime, Runnable task) {
        return SystemScheduler.INSTANCE.at(nanoTime, task);
    }

    @Override
    public TimerThread timer(String name) {
        return SystemScheduler.INSTANCE.timer(name);
    }

    @Override
    public ThreadPoolExecutor pool(String name, int threads, int maxQueued) {
        ThreadPoolExecutor pool = SystemScheduler.INSTANCE.pool(name, threads, maxQueued);
        pools.removeIf(ThreadPoolExecutor::isShutdown);
        pools.add(pool);
        return pool;
    }

    @Override
    public void close() {
        pools.forEach(pool -> pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS));
    }
}
