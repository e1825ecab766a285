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

/** A program of the user's that runs in place of this one: on the same terminal, in the same environment, and with the signals that come. */
final class Program implements AutoCloseable {
    /** These ask to end, so that all which the program has started gets them. The others are for itself. */
    private static final Set<String> ENDING = Set.of("HUP", "INT", "QUIT", "TERM");

    /** A terminal sends these to all that run in its foreground. */
    private static final Set<String> OF_TERMINAL = Set.of("INT", "QUIT", "WINCH");

    /** A JVM keeps SIGQUIT for itself: {@code bin/trivet} sends another in its place. */
    private static final String FOR_QUIT = "VTALRM";

    /** A JVM also blocks SIGQUIT, and what it starts would inherit that. GNU's env takes it back, from version 8.31 on. */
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
     * Starts it. Until it is closed, signals go to it instead of ending this process.
     *
     * @param environment what to add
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
        // env takes such a first word for a variable or an option. Only then the shell, which may drop variables such
        // as a.b.
        boolean needsShell = command.get(0).contains("=") || command.get(0).startsWith("-");
        return concat(UNBLOCKING, needsShell ? concat(List.of("sh", "-c", "exec \"$@\"", "sh"), command) : command);
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** {@code bin/trivet} may have chosen another locale for Java, and tells what the user had. */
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

    /** Java itself can send no more than SIGTERM and SIGKILL. */
    private void forward(String signal) {
        if (OF_TERMINAL.contains(signal) && isInForeground()) {
            return;
        }
        Set<ProcessHandle> receivers = ENDING.contains(signal) ? all.running() : Set.of(process.toHandle());
        String pids = receivers.stream()
                .filter(ProcessHandle::isAlive)
                .map(receiver -> String.valueOf(receiver.pid()))
                .collect(Collectors.joining(" "));
        if (pids.isEmpty()) {
            return;
        }
        try {
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pids)
                    .redirectError(ProcessBuilder.Redirect.DISCARD) // one may have ended meanwhile
                    .start();
        } catch (IOException e) {
            receivers.forEach(ProcessHandle::destroy);
        }
    }

    private static boolean isInForeground() {
        String group = StartedProcesses.stat("self", 2);
        return group.isEmpty() // this is no Linux
                ? Boolean.getBoolean("trivet.terminal")
                : group.equals(StartedProcesses.stat("self", 5));
    }

    /** Waits for the program itself, and returns its exit code; 128 and the number of the signal that has ended it. */
    int waitFor() throws InterruptedException {
        return process.waitFor();
    }

    /** Waits until everything that it has started has ended too. False when that takes longer. */
    boolean awaitAll(Duration limit) throws InterruptedException {
        return all.awaitEnd(limit);
    }

    /** Asks it and everything that it has started to end, and kills what has not after this time. */
    void end(Duration grace) throws InterruptedException {
        all.running().forEach(ProcessHandle::destroy);
        if (all.awaitEnd(grace)) {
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
