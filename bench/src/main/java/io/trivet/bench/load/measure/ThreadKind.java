package io.trivet.bench.load.measure;

/** What a server's thread works for. Compilers and timers would charge whichever short measurement they happen to fall into. */
public enum ThreadKind {
    /** All other threads, also those for garbage collection, flushes, compactions and snapshots. */
    REQUESTS,
    COMPILER,
    /** Trivet's integrity checks and its monitor. */
    PERIODIC;

    static ThreadKind of(String name) {
        if (name.equals(CompilerThreads.C1) || name.equals(CompilerThreads.C2)) {
            return COMPILER;
        }
        return name.startsWith("trivet-check") || name.startsWith("trivet-monitor") ? PERIODIC : REQUESTS;
    }
}
