package io.trivet.bench.load.measure;

/** What a server's thread works for. Compilers and timers would charge whichever short measurement they happen to fall into. */
enum ThreadKind {
    /** All other threads, also those for garbage collection, flushes, compactions and snapshots. */
    REQUESTS,
    C1,
    C2,
    /** Trivet's integrity checks and its monitor. */
    PERIODIC;

    /** The kernel truncates a thread's name to 15 characters. */
    static ThreadKind of(String name) {
        return switch (name) {
            case "C1 CompilerThre" -> C1;
            case "C2 CompilerThre" -> C2;
            default -> name.startsWith("trivet-check") || name.startsWith("trivet-monitor") ? PERIODIC : REQUESTS;
        };
    }
}
