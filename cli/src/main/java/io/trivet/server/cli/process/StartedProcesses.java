package io.trivet.server.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A program and all its descendants. On Linux this includes orphans, which are recognized by a marker in their
 * environment. A process that has started its own session, as daemons do, no longer counts once its parent has exited.
 * Thread-safe.
 *
 * <p>A signal that ends them goes to the program first, and to any other process only after its parent has exited. So a server stops its
 * workers in its own way, also if a script has started it.
 */
final class StartedProcesses {
    private static final String VARIABLE = "TRIVET_JOB";
    private static final Path PROC = Path.of("/proc");
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long MAX_PAUSE_MILLIS = 500;

    private final ProcessHandle program;
    private final String mark;

    /** The known processes, parents before children, so that no parent starts a new child when its child is killed. */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    /** The signal of the last call of {@link #end}, and the processes that have received it since. */
    private @Nullable String ending;

    private final Set<ProcessHandle> signalled = new HashSet<>();

    /** @param mark what {@link #mark} returned for the program's environment */
    StartedProcesses(ProcessHandle program, String mark) {
        this.program = program;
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
    private synchronized Set<ProcessHandle> running() {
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

    /** Sends a signal to the program alone. */
    void signal(String signal) {
        send(signal, Stream.of(program));
    }

    /** Sends a signal that is to end all processes. Those whose turn comes later get it from {@link #awaitExit} or {@link #endRest}. */
    synchronized void end(String signal) {
        ending = signal;
        signalled.clear();
        passOn();
    }

    /** Ends all processes with SIGTERM, but does not repeat that signal: many servers take a second one as an order to abort. */
    synchronized void terminate() {
        if (!"TERM".equals(ending)) {
            end("TERM");
        }
    }

    /** Sends the signal of {@link #end} to the processes whose turn has come. Returns whether any process is running. */
    private synchronized boolean passOn() {
        Set<ProcessHandle> running = running();
        if (running.contains(program)) {
            sendOnce(Stream.of(program));
        } else {
            sendOnce(running.stream()
                    .filter(process ->
                            process.parent().filter(running::contains).isEmpty()));
        }
        return !running.isEmpty();
    }

    /** Sends the signal of {@link #end} to all processes that have not received it, for a caller that will not wait for their turns. */
    synchronized void endRest() {
        if (ending != null) {
            sendOnce(running().stream());
        }
    }

    private void sendOnce(Stream<ProcessHandle> processes) {
        if (ending != null) {
            send(ending, processes.filter(signalled::add));
        }
    }

    /** Java itself can send only SIGTERM and SIGKILL, so other signals need {@code kill}. */
    private static void send(String signal, Stream<ProcessHandle> processes) {
        List<ProcessHandle> receivers = processes.filter(ProcessHandle::isAlive).toList();
        if (signal.equals("TERM") || receivers.isEmpty()) {
            receivers.forEach(ProcessHandle::destroy);
            return;
        }
        String pids = receivers.stream()
                .map(receiver -> String.valueOf(receiver.pid()))
                .collect(Collectors.joining(" "));
        try {
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pids)
                    .redirectError(ProcessBuilder.Redirect.DISCARD) // one may have exited meanwhile
                    .start();
        } catch (IOException e) {
            receivers.forEach(ProcessHandle::destroy);
        }
    }

    /** Sends SIGKILL to all processes at once. */
    void kill() {
        Set<ProcessHandle> killed = new HashSet<>();
        for (Set<ProcessHandle> left = running(); killed.addAll(left); left = running()) {
            left.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Waits until all processes have exited, and passes on the signal of {@link #end} meanwhile. Returns false on timeout. */
    boolean awaitExit(Duration limit) throws InterruptedException {
        long start = System.nanoTime();
        long pause = FIRST_PAUSE_MILLIS;
        while (passOn()) {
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
