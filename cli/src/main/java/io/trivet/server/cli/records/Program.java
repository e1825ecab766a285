package io.trivet.server.cli.records;

import io.trivet.server.cli.process.Launcher;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's program that runs in the foreground for this process: it has the same terminal and environment, and signals
 * are forwarded to it.
 */
final class Program implements AutoCloseable {
    /** Termination signals, which go to the program and all its descendants. Other signals go only to the program. */
    private static final Set<String> TERMINATING = Set.of("HUP", "INT", "QUIT", "TERM");

    /** The signals that a terminal itself sends to all processes in its foreground. */
    private static final Set<String> OF_TERMINAL = Set.of("INT", "QUIT", "WINCH");

    /** The JVM reserves SIGQUIT, so {@code bin/trivet} sends this signal in its place. */
    private static final String FOR_QUIT = "VTALRM";

    /** The JVM blocks SIGQUIT, and a child process would inherit that. GNU env undoes it, from version 8.31 on. */
    private static final List<String> UNBLOCKING = List.of("env", "--default-signal=QUIT");

    private static final List<String> FORWARDED =
            List.of("HUP", "INT", "TERM", "USR1", "USR2", "ALRM", "WINCH", FOR_QUIT);

    private final Process process;
    private final StartedProcesses all;
    private final Signals signals;

    private Program(Process process, StartedProcesses all, Signals signals) {
        this.process = process;
        this.all = all;
        this.signals = signals;
    }

    /**
     * Starts a program. Until it is closed, signals are forwarded to it instead of terminating this process.
     *
     * @param environment the variables to add
     * @throws IOException when it cannot be started
     */
    static Program start(List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(withoutBlockedSignals(command))
                .inheritIO()
                .redirectOutput(Launcher.outputForChild());
        restore(builder.environment());
        builder.environment().putAll(environment);
        String mark = StartedProcesses.mark(builder.environment());
        CompletableFuture<Program> started = new CompletableFuture<>();
        Signals signals = Signals.handle(
                FORWARDED,
                signal -> started.thenAccept(program -> program.forward(signal.equals(FOR_QUIT) ? "QUIT" : signal)));
        try {
            Process process = builder.start();
            Program program = new Program(process, new StartedProcesses(process.toHandle(), mark), signals);
            started.complete(program);
            return program;
        } catch (IOException e) {
            signals.close();
            throw e;
        }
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

    /**
     * Restores the user's locale. {@code bin/trivet} may have set another for Java, and passes the original in
     * properties.
     */
    private static void restore(Map<String, String> environment) {
        for (String variable : List.of("LC_ALL", "LANGUAGE")) {
            String value = System.getProperty("trivet." + variable.toLowerCase(Locale.ROOT));
            if (value != null && value.isEmpty()) {
                environment.remove(variable);
            } else if (value != null) {
                environment.put(variable, value);
            }
        }
    }

    /** Forwards a signal with {@code kill}, because Java itself can send only SIGTERM and SIGKILL. */
    private void forward(String signal) {
        if (OF_TERMINAL.contains(signal) && isInForeground()) {
            return;
        }
        Set<ProcessHandle> receivers = TERMINATING.contains(signal) ? all.running() : Set.of(process.toHandle());
        String pids = receivers.stream()
                .filter(ProcessHandle::isAlive)
                .map(receiver -> String.valueOf(receiver.pid()))
                .collect(Collectors.joining(" "));
        if (pids.isEmpty()) {
            return;
        }
        try {
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pids)
                    .redirectError(ProcessBuilder.Redirect.DISCARD) // one may have exited meanwhile
                    .start();
        } catch (IOException e) {
            receivers.forEach(ProcessHandle::destroy);
        }
    }

    private static boolean isInForeground() {
        String group = StartedProcesses.stat("self", 2);
        return group.isEmpty() // not Linux
                ? Boolean.getBoolean("trivet.terminal")
                : group.equals(StartedProcesses.stat("self", 5));
    }

    /** Waits for the program itself, and returns its exit code, or 128 plus the number of the signal that killed it. */
    int waitFor() throws InterruptedException {
        return process.waitFor();
    }

    /** Waits until the program and all its descendants have exited. Returns false on timeout. */
    boolean awaitAll(Duration limit) throws InterruptedException {
        return all.awaitExit(limit);
    }

    /** Sends SIGTERM to the program and all its descendants, and kills those that remain after the grace period. */
    void terminate(Duration grace) throws InterruptedException {
        all.running().forEach(ProcessHandle::destroy);
        if (all.awaitExit(grace)) {
            return;
        }
        Set<ProcessHandle> killed = new HashSet<>();
        for (Set<ProcessHandle> left = all.running(); killed.addAll(left); left = all.running()) {
            left.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Override
    public void close() {
        signals.close();
    }
}
