package io.trivet.testing;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A log file for each test class, in {@code target/test-logs}. It has what the class prints and what its nodes log: a thread belongs to
 * the class whose thread has started it. Safe for use by many threads.
 */
final class TestLogs {
    /** The owner of threads that no test has started. */
    private static final Running NO_CLASS = new Running("none", Instant.EPOCH);

    /** Nodes that run as separate processes log to {@code CLUSTER/NODE.log} in this directory, or one level deeper. */
    private static final String PROCESSES = "target/it";

    private static final int DEPTH = 3;

    private static final InheritableThreadLocal<Running> RUNNING = new InheritableThreadLocal<>();

    private final Path directory;
    private final Path processes;
    private final Set<Path> begun = new HashSet<>();
    private final AtomicInteger failures = new AtomicInteger();

    private record Running(String testClass, Instant since) {}

    /**
     * @param module the directory of the module
     * @param tests names this run of its tests, which gets its own subdirectory; empty if there is only one run
     */
    TestLogs(Path module, String tests) {
        this.directory = module.resolve("target/test-logs").resolve(tests);
        this.processes = module.resolve(PROCESSES);
    }

    /**
     * Assigns this thread, and each thread that it starts from now on, to a test class, or to the top-level class of a
     * nested one.
     */
    static void enter(String name) {
        String testClass = name.replaceFirst("\\$.*", "");
        if (!current().testClass.equals(testClass)) {
            RUNNING.set(new Running(testClass, Instant.now()));
        }
    }

    /** The log of the class that this thread belongs to. */
    Path file() {
        return directory.resolve(current().testClass + ".txt");
    }

    private static Running current() {
        Running now = RUNNING.get();
        return now == null ? NO_CLASS : now;
    }

    /** A stream that writes to the log of whichever thread prints to it. */
    PrintStream stream() {
        OutputStream logs = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                append(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                append(bytes, offset, length);
            }
        };
        return new PrintStream(logs, true, StandardCharsets.UTF_8);
    }

    private synchronized void append(byte[] bytes, int offset, int length) throws IOException {
        Path file = file();
        boolean isNew = begun.add(file); // an existing file is from an earlier build
        if (isNew) {
            Files.createDirectories(directory);
        }
        // Not a channel, which would be closed if the test is interrupted.
        try (OutputStream log = new FileOutputStream(file.toFile(), !isNew)) {
            log.write(bytes, offset, length);
        }
    }

    /**
     * Copies the logs that processes have written since this thread's test class began, to a new directory for each
     * failure: the next cluster of the same name overwrites them. The copy may include logs of a class that runs at the
     * same time.
     */
    void keepLogsOfProcesses() {
        Running now = current();
        Path copies = directory.resolve(now.testClass).resolve("failure-" + failures.incrementAndGet());
        try {
            for (Path log : logsSince(now.since)) {
                copy(log, copies.resolve(processes.relativize(log)));
            }
        } catch (IOException | UncheckedIOException e) {
            System.out.println("cannot look for the logs of the test's processes: " + e);
        }
    }

    private static void copy(Path log, Path copy) {
        try {
            Files.createDirectories(Objects.requireNonNull(copy.getParent()));
            Files.copy(log, copy, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) { // another test may have deleted its own
            System.out.println("cannot keep " + log + ": " + e);
        }
    }

    private List<Path> logsSince(Instant since) throws IOException {
        if (!Files.exists(processes)) {
            return List.of();
        }
        try (Stream<Path> found = Files.find(
                processes,
                DEPTH,
                (path, file) -> path.toString().endsWith(".log")
                        && file.isRegularFile()
                        && !file.lastModifiedTime().toInstant().isBefore(since))) {
            return found.toList();
        }
    }
}
