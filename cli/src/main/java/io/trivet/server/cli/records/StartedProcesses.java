package io.trivet.server.cli.records;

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
 * A program and all processes that it has started, however deep. Linux also shows those whose parents have ended: they have a mark in their
 * environment. What has begun a session of its own, as daemons do, does not belong to it any more once its parent has ended. Thread-safe.
 */
final class StartedProcesses {
    private static final String VARIABLE = "TRIVET_JOB";
    private static final Path PROC = Path.of("/proc");
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 500;

    private final String mark;

    /** Parents before their children, so that none of them starts another when its child gets a signal. */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** @param mark what {@link #mark} has returned for its environment */
    StartedProcesses(ProcessHandle program, String mark) {
        this.mark = mark;
        known.add(program);
    }

    /** Marks the environment in which a program is to be started. */
    static String mark(Map<String, String> environment) {
        String id = System.getProperty("trivet.job", UUID.randomUUID().toString());
        environment.put(VARIABLE, id);
        return VARIABLE + "=" + id;
    }

    /** Those that run at this moment. */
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

    /** Waits until none runs. False when that takes longer. */
    boolean awaitEnd(Duration limit) throws InterruptedException {
        long start = System.nanoTime();
        long pause = FIRST_PAUSE_MILLIS;
        while (!running().isEmpty()) {
            long left = limit.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (left <= 0) {
                return false;
            }
            Thread.sleep(Math.min(pause, left));
            pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
        }
        return true;
    }

    private boolean isMarked(ProcessHandle process) {
        return read(String.valueOf(process.pid()), "environ").contains(mark);
    }

    /** A process that has ended stays visible until its parent asks for its exit code, and some never do. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !stat(String.valueOf(process.pid()), 0).equals("Z");
    }

    private static String session(String process) {
        return stat(process, 3);
    }

    /**
     * A field after the name: state, parent, group, session, terminal, and the group in the terminal's foreground. Empty when there is no
     * such process, or this is no Linux.
     */
    static String stat(String process, int field) {
        String all = read(process, "stat");
        return all.isEmpty() ? "" : all.substring(all.lastIndexOf(')') + 2).split(" ", -1)[field];
    }

    private static String read(String process, String file) {
        try {
            return Files.readString(PROC.resolve(process).resolve(file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) { // it has ended, or is another user's
            return "";
        }
    }
}
