package io.trivet.server.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A program and all its descendants. On Linux this includes orphans, which are recognized by a marker in their
 * environment. A process that has started its own session, as daemons do, no longer counts once its parent has exited.
 * Thread-safe.
 */
final class StartedProcesses {
    private static final String VARIABLE = "TRIVET_JOB";
    private static final Path PROC = Path.of("/proc");
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long MAX_PAUSE_MILLIS = 500;

    private final String mark;

    /**
     * The known processes, parents before children, so that no parent starts a new child when its child gets a signal.
     */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** @param mark what {@link #mark} returned for the program's environment */
    StartedProcesses(ProcessHandle program, String mark) {
        this.mark = mark;
        known.add(program);
    }

    /** Adds the marker to the environment of a program that is about to start, and returns it. */
    static String mark(Map<String, String> environment) {
        String id = System.getProperty("trivet.job", UUID.randomUUID().toString());
        environment.put(VARIABLE, id);
        return VARIABLE + "=" + id;
    }

    /** The processes that are currently running. */
    synchronized Set<ProcessHandle> running() {
        String session = session("self");
        if (!session.isEmpty()) {
            ProcessHandle.allProcesses()
                    .filter(process -> session.equals(session(String.valueOf(process.pid()))) && isMarked(process))
                    .forEach(known::add);
        }
        for (ProcessHandle process : List.copyOf(known)) {
            process.descendants().forEach(known::add);
        }
        known.removeIf(process -> !isRunning(process));
        return new LinkedHashSet<>(known);
    }

    /** Waits until all processes have exited. Returns false on timeout. */
    boolean awaitExit(Duration limit) throws InterruptedException {
        long start = System.nanoTime();
        long pause = FIRST_PAUSE_MILLIS;
        while (!running().isEmpty()) {
            long left = limit.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (left <= 0) {
                return false;
            }
            Thread.sleep(Math.min(pause, left));
            pause = Math.min(2 * pause, MAX_PAUSE_MILLIS);
        }
        return true;
    }

    private boolean isMarked(ProcessHandle process) {
        return read(String.valueOf(process.pid()), "environ").contains(mark);
    }

    /**
     * Excludes zombies: a process that has exited stays visible until its parent reaps it, and some parents never do.
     */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !stat(String.valueOf(process.pid()), 0).equals("Z");
    }

    private static String session(String process) {
        return stat(process, 3);
    }

    /**
     * A field of {@code /proc/PID/stat}, counted after the name: state, parent, group, session, terminal, and the
     * terminal's foreground group. Empty if there is no such process, or this is not Linux.
     */
    static String stat(String process, int field) {
        String all = read(process, "stat");
        return all.isEmpty() ? "" : all.substring(all.lastIndexOf(')') + 2).split(" ", -1)[field];
    }

    private static String read(String process, String file) {
        try {
            return Files.readString(PROC.resolve(process).resolve(file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) { // it has exited, or is another user's
            return "";
        }
    }
}
