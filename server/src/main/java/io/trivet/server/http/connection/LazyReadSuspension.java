package io.trivet.server.http.connection;

import org.xnio.conduits.StreamSourceConduit;

/**
 * Saves two system calls for each request. Undertow suspends reads on a connection while it handles a request, and
 * resumes them afterwards. But most clients send nothing before they have their response. So here the selector is
 * changed only if something does arrive in that time. Thread-safe.
 */
final class LazyReadSuspension extends ReadEventFilter {
    private boolean suspended = true;

    LazyReadSuspension(StreamSourceConduit next) {
        super(next);
    }

    @Override
    public synchronized void suspendReads() {
        suspended = true;
    }

    @Override
    public synchronized void resumeReads() {
        suspended = false;
        next.resumeReads();
    }

    @Override
    public synchronized void wakeupReads() {
        if (suspended) {
            next.suspendReads(); // otherwise the selector may not wake up
        }
        suspended = false;
        next.wakeupReads();
    }

    @Override
    public synchronized boolean isReadResumed() {
        return !suspended && next.isReadResumed();
    }

    /** Really suspends reads if an event arrives while they are lazily suspended. */
    @Override
    synchronized boolean isWanted() {
        if (suspended) {
            next.suspendReads();
        }
        return !suspended;
    }
}
