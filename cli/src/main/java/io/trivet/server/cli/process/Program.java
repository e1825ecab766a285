package io.trivet.server.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user's program that runs in the foreground for this process: it has the same terminal and environment, and signals
 * are forwarded to it. Java passes on no descriptors but the three standard streams.
 */
public final class Program implements AutoCloseable {
    /** Termination signals, which go to the program, and after its exit to its descendants. Other signals go only to the program. */
    private static final Set<String> TERMINATING = Set.of("HUP", "INT", "QUIT", "TERM");

    /** The signals that a terminal itself sends to all processes in its foreground. */
    private static final Set<String> OF_TERMINAL = Set.of("INT", "QUIT", "WINCH");

    /** The JVM reserves SIGQUIT, so {@code bin/trivet} sends this signal in its place. */
    private static final String FOR_QUIT = "VTALRM";

    /** The JVM blocks SIGQUIT, and a child process would inherit that. GNU env undoes it, from version 8.31 on. */
    private static final List<String> UNBLOCKING = List.of("env", "--default-signal=QUIT");

    private static final List<String> FORWARDED =
            List.of("HUP", "INT", "TERM", "USR1", "USR2", "ALRM", "WINCH", FOR_QUIT);

    /** Room for what the system adds to the arguments: the program's path, and the interpreter of a script. */
    private static final String RESERVE = " ".repeat(4096);

    private static final Duration FOR_EVER = Duration.ofNanos(Long.MAX_VALUE);
    private static final int CANNOT_RUN = 126;
    private static final int NOT_FOUND = 127;

    private final List<String> command;
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Signals signals;

    /** Null only until the first start. Starts and signals are synchronized, so that no signal misses a new process. */
    private volatile @Nullable Started started;

    private record Started(Process process, StartedProcesses all) {}

    private Program(List<String> command, Map<String, String> environment) throws IOException {
        this.command = withoutBlockedSignals(command);
        synchronized (this) {
            signals = Signals.handle(FORWARDED, signal -> forward(signal.equals(FOR_QUIT) ? "QUIT" : signal));
            try {
                launch(environment);
            } catch (IOException e) {
                signals.close();
                throw e;
            }
        }
    }

    /**
     * Starts a program. Until it is closed, signals are forwarded to it instead of terminating this process.
     *
     * @param environment the variables to add
     * @throws IOException when it cannot be started
     */
    public static Program start(List<String> command, Map<String, String> environment) throws IOException {
        return new Program(command, environment);
    }

    /** The exit code with which a shell reports that a program cannot be started. */
    public static int exitCodeOf(IOException failedStart) {
        return String.valueOf(failedStart.getMessage()).matches(".*error[=:] ?2\\b.*") ? NOT_FOUND : CANNOT_RUN;
    }

    private void launch(Map<String, String> environment) throws IOException {
        ProcessBuilder builder = builder(command, environment).inheritIO().redirectOutput(Launcher.outputForChild());
        String mark = StartedProcesses.mark(builder.environment());
        Process process = builder.start();
        started = new Started(process, new StartedProcesses(process.toHandle(), mark));
    }

    private static ProcessBuilder builder(List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        Launcher.restoreVariables(builder.environment());
        builder.environment().putAll(environment);
        return builder;
    }

    /**
     * Tries whether the system would start the program with other variables. Its limits on their size differ between machines.
     *
     * @throws IOException when it would not
     */
    public void checkStart(Map<String, String> environment) throws IOException, InterruptedException {
        builder(concat(List.of("true", RESERVE), command), environment).start().waitFor();
    }

    /**
     * Terminates the program, and starts it with other variables once all its processes have exited.
     *
     * @return false if a signal has asked the program to stop; it is then left to that, and not started again
     * @throws IOException when it cannot be started
     */
    public boolean restart(Map<String, String> environment, Duration grace) throws IOException, InterruptedException {
        if (isAskedToStop()) {
            return false;
        }
        terminate(grace);
        awaitAll();
        synchronized (this) {
            if (isAskedToStop()) {
                return false;
            }
            launch(environment);
            return true;
        }
    }

    /** SIGHUP does not count, as many servers reload on it. */
    private boolean isAskedToStop() {
        return Stream.of("INT", "QUIT", "TERM").anyMatch(this::hasReceived);
    }

    /** Whether this process has received a signal, such as TERM, since it has started the program. */
    public boolean hasReceived(String signal) {
        return received.contains(signal);
    }

    private Started started() {
        return Objects.requireNonNull(started);
    }

    private static List<String> withoutBlockedSignals(List<String> command) {
        try {
            Process attempt = new ProcessBuilder(concat(UNBLOCKING, List.of("true")))
                    .redirectErrorStream(true)
                    .start();
            if (attempt.onExit().join().exitValue() != 0) {
                return command;
            }
        } catch (IOException e) { // there is no env
            return command;
        }
        // env would read such a first word as a variable or an option. The shell is used only then, because it may drop
        // variables such as a.b.
        boolean needsShell = command.get(0).contains("=") || command.get(0).startsWith("-");
        return concat(UNBLOCKING, needsShell ? concat(List.of("sh", "-c", "exec \"$@\"", "sh"), command) : command);
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private synchronized void forward(String signal) {
        received.add(signal);
        if (started == null || (OF_TERMINAL.contains(signal) && isInForeground())) {
            return;
        }
        if (TERMINATING.contains(signal)) {
            started().all.end(signal);
        } else {
            started().all.signal(signal);
        }
    }

    private static boolean isInForeground() {
        String group = StartedProcesses.stat("self", 2);
        return group.isEmpty() // not Linux
                ? Boolean.getBoolean("trivet.terminal")
                : group.equals(StartedProcesses.stat("self", 5));
    }

    /** Waits for the program itself, and returns its exit code, or 128 plus the number of the signal that killed it. */
    public int waitFor() throws InterruptedException {
        return started().process.waitFor();
    }

    /** Returns a new future, which completes when the program's current process has exited. */
    public CompletableFuture<?> onExit() {
        return started().process.onExit();
    }

    /** Waits until the program and all its descendants have exited. Returns false on timeout. */
    public boolean awaitAll(Duration limit) throws InterruptedException {
        return started().all.awaitExit(limit);
    }

    /** Waits without a limit until the program and all its descendants have exited. */
    public void awaitAll() throws InterruptedException {
        awaitAll(FOR_EVER);
    }

    /** Sends SIGTERM to the program and afterwards to its descendants, and kills all that remain after the grace period. */
    public void terminate(Duration grace) throws InterruptedException {
        StartedProcesses all = started().all;
        all.terminate();
        if (!all.awaitExit(grace)) {
            all.kill();
        }
    }

    @Override
    public void close() {
        signals.close();
        started().all.endRest();
    }
}
