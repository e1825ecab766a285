package io.trivet.server.steps;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;

/** The Java half of {@code filesteps.c}. File operations happen one at a time, and a listener sees each before it does. */
final class FileSteps {
    private static final ReentrantLock LOCK = new ReentrantLock();
    private static volatile Listener listener = (operation, file) -> 0;

    /** Its own file operations are not intercepted. */
    @FunctionalInterface
    interface Listener {
        /** Returns the error number with which the operation fails, or 0. */
        int before(String operation, Path file) throws Exception;
    }

    private FileSteps() {}

    @SuppressWarnings("restricted") // this JVM exists to load it
    static void load() {
        System.load(System.getenv("LD_PRELOAD"));
        intercept();
    }

    static void listen(Listener next) {
        listener = next;
    }

    /** Lets the test itself use files, while no node can. */
    static <T> T unseen(Callable<T> action) throws Exception {
        LOCK.lock();
        try {
            return action.call();
        } finally {
            LOCK.unlock();
        }
    }

    /** Ends the process at once. Java's own ways wait for RocksDB's threads, which may be waiting for Java. */
    static native void exit(int code);

    private static native void intercept();

    @SuppressWarnings("LockNotBeforeTry") // the library calls after()
    static int before(String operation, String file) throws Exception {
        LOCK.lock();
        return LOCK.getHoldCount() > 1 ? 0 : listener.before(operation, Path.of(file.replace(" (deleted)", "")));
    }

    static void after() {
        LOCK.unlock();
    }
}
