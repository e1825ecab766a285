package io.trivet.torture.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One run of a command line.
 *
 * @param exitCode its exit code
 * @param output its standard output
 * @param messages its standard error
 * @param took how long it ran
 */
public record Tool(int exitCode, String output, String messages, Duration took) {

    /** The timeout for a command of the operating system. */
    static final Duration SHORT = Duration.ofSeconds(20);

    /** Whether a command is on the path. */
    public static boolean installed(String command) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, command)));
    }

    /** Runs a command of the project, such as {@code bin/snapshot}, in the project's directory. */
    public static Tool project(Duration limit, String command, String... arguments) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(arguments));
        return run(limit, Map.of(), words);
    }

    /**
     * Runs a command in the project's directory, with {@link Operator#TIMEOUT}. Arguments may be paths or addresses.
     */
    public static Tool of(Object... words) {
        return run(
                Operator.TIMEOUT,
                Map.of(),
                Stream.of(words).map(Object::toString).toList());
    }

    /** Runs a short command of the operating system, which must succeed, and returns what it prints. */
    public static String system(String... command) {
        return run(SHORT, Map.of(), List.of(command)).checked().output();
    }

    /**
     * Runs a command in the project's directory, and waits until it exits.
     *
     * @param environment variables in addition to those of this process
     * @throws IllegalStateException when it has not exited within the limit; it is killed then
     */
    public static Tool run(Duration limit, Map<String, String> environment, List<String> command) {
        try {
            Path output = Files.createTempFile("tool", ".out");
            Path messages = Files.createTempFile("tool", ".err");
            try {
                ProcessBuilder builder = new ProcessBuilder(command)
                        .directory(ProjectRoot.find().directory().toFile())
                        .redirectOutput(output.toFile())
                        .redirectError(messages.toFile());
                builder.environment().put("TRIVET_BUILD", "never"); // Maven may be building at this moment
                builder.environment().putAll(environment);
                long start = System.nanoTime();
                int exitCode = awaitExit(builder.start(), limit, command);
                Duration took = Duration.ofNanos(System.nanoTime() - start);
                return new Tool(exitCode, Files.readString(output), Files.readString(messages), took);
            } finally {
                Files.delete(output);
                Files.delete(messages);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command, e);
        }
    }

    /**
     * Returns this run if it succeeded.
     *
     * @throws IllegalStateException with its output, when it did not
     */
    public Tool checked() {
        if (exitCode != 0) {
            throw new IllegalStateException("exit code " + exitCode + ": " + output + messages);
        }
        return this;
    }

    private static int awaitExit(Process process, Duration limit, List<String> command) {
        try {
            if (process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        throw new IllegalStateException(command + " has not ended within " + limit.toSeconds() + " s");
    }
}
