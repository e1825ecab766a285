package io.trivet.server.service;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.read.LogPage;
import io.trivet.server.raft.read.LogPages;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Reads pages of the log for archivers, on one thread of its own. So one page at a time is in memory before it is a response. Thread-safe. */
public final class LogService implements AutoCloseable {
    private static final int MAX_WAITING = 32;

    private final StoreAccess access;
    private final LogPages pages;
    private final ExecutorService reader;

    public LogService(Scheduler scheduler, StoreAccess access, LogPages pages) {
        this.access = access;
        this.pages = pages;
        this.reader = scheduler.pool("trivet-log-pages", 1, MAX_WAITING);
    }

    /**
     * Reads a page as soon as the store is fresh enough. Does not block.
     *
     * @param after as in {@link LogPages#read}
     * @param thread as in {@link io.trivet.server.raft.ReplicatedLog#readBarrier}
     * @param response runs before the next page is read
     */
    public <T> CompletableFuture<T> read(
            OptionalLong after, ReadOptions options, Executor thread, Function<LogPage, T> response) {
        return access.whenFresh(options, thread, this::enqueue, () -> response.apply(pages.read(after)));
    }

    private void enqueue(Runnable read) {
        try {
            reader.execute(read);
        } catch (RejectedExecutionException e) {
            throw reader.isShutdown()
                    ? FailureException.stopping()
                    : FailureException.unavailable(Cause.OVERLOADED, "too many requests wait for this node's log");
        }
    }

    /** Does not interrupt a read, which would close the log's file. */
    @Override
    public void close() {
        reader.shutdown();
    }
}
