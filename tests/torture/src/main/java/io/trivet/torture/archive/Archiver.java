package io.trivet.torture.archive;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** {@code trivet archive run} as a process. Closing it kills the process; so does this JVM's exit. Thread-safe. */
public final class Archiver implements AutoCloseable {
    private static final Duration EXIT = Duration.ofSeconds(60);
    private static final int TAIL_LINES = 20;

    private final Path log;
    private final ProcessBuilder builder;
    private final Thread shutdownHook = new Thread(this::kill9, "kill-archiver");
    private volatile Process process;

    /** Whether {@link #kill9} has ended the current process. Guarded by this. */
    private boolean isKilled;

    /**
     * Starts the process.
     *
     * @param options name the nodes, and anything else but the target and its encryption
     * @param environment variables in addition to those of this process
     */
    public Archiver(Archive archive, List<String> options, Map<String, String> environment) {
        log = archive.file("archiver.log");
        String temporary = Unchecked.get(() -> Files.createDirectories(archive.file("tmp")))
                .toString();
        List<String> command =
                new ArrayList<>(List.of(ProjectRoot.find().launcher().toString(), "archive", "run"));
        command.addAll(List.of(archive.url(), "--recipient", Archive.RECIPIENT, "--tmp", temporary));
        command.addAll(options);
        builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("TRIVET_BUILD", "never"); // Maven may be building at this moment
        builder.environment().putAll(environment);
        process = Unchecked.get(builder::start);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** The launcher's process becomes the JVM itself. */
    public long pid() {
        return process.pid();
    }

    /** @throws IllegalStateException when the process has exited, unless it was killed; the message has the end of its log */
    public synchronized void requireAlive() {
        if (!isKilled && !process.isAlive()) {
            throw new IllegalStateException(
                    "the archiver has exited with code " + process.exitValue() + "; its log ends:\n" + logTail());
        }
    }

    /** Sends SIGKILL, and waits until the process is gone. */
    synchronized void kill9() {
        isKilled = true;
        process.destroyForcibly();
        awaitExit("SIGKILL");
    }

    /** Sends SIGTERM, and waits until the process is gone. */
    public void stop() {
        process.destroy();
        awaitExit("SIGTERM");
    }

    private void awaitExit(String signal) {
        if (!Unchecked.get(() -> process.waitFor(EXIT.toMillis(), TimeUnit.MILLISECONDS))) {
            throw new IllegalStateException("the archiver outlived " + signal + " by " + EXIT.toSeconds() + " s");
        }
    }

    /** Starts the archiver again after its exit. */
    synchronized void restart() {
        process = Unchecked.get(builder::start);
        isKilled = false;
    }

    /** The output of all its runs so far. */
    List<String> logLines() {
        return Unchecked.get(() -> Files.readAllLines(log));
    }

    /** The last lines of the log, for error messages. */
    public String logTail() {
        List<String> lines = logLines();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    @Override
    public void close() {
        kill9();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
