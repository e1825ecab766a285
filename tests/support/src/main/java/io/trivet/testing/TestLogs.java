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
    /** For threads that no test has started. */
    private static final Running NO_CLASS = new Running("none", Instant.EPOCH);

    /** Nodes with processes of their own log to {@code CLUSTER/NODE.log} there, or a folder deeper. */
    private static final String PROCESSES = "target/it";

    private static final int DEPTH = 3;

    private static final InheritableThreadLocal<Running> RUNNING = new InheritableThreadLocal<>();

    private final Path folder;
    private final Path processes;
    private final Set<Path> begun = new HashSet<>();
    private final AtomicInteger failures = new AtomicInteger();

    private record Running(String testClass, Instant since) {}

    /**
     * @param module the folder of the module
     * @param tests which of its tests run, for a folder of their own; empty if there are no others
     */
    TestLogs(Path module, String tests) {
        this.folder = module.resolve("target/test-logs").resolve(tests);
        this.processes = module.resolve(PROCESSES);
    }

    /** From now on this thread belongs to the class, or to the one that it stands in, and so does each thread that it starts. */
    static void enter(String name) {
        String testClass = name.replaceFirst("\\$.*", "");
        if (!current().testClass.equals(testClass)) {
            RUNNING.set(new Running(testClass, Instant.now()));
        }
    }

    /** The log of the class that this thread belongs to. */
    Path file() {
        return folder.resolve(current().testClass + ".txt");
    }

    private static Running current() {
        Running now = RUNNING.get();
        return now == null ? NO_CLASS : now;
    }

    /** What is printed there goes to the log of the thread that prints. */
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
        boolean isNew = begun.add(file); // what is there is of an earlier build
        if (isNew) {
            Files.createDirectories(folder);
        }
        // Not a channel, which would be closed if the test is interrupted.
        try (OutputStream log = new FileOutputStream(file.toFile(), !isNew)) {
            log.write(bytes, offset, length);
        }
    }

    /**
     * Copies what processes have logged since the class of this thread began, to a folder for each failure: the next cluster of the
     * same name overwrites it. There may be logs of a class that runs at the same time, too.
     */
    void keepLogsOfProcesses() {
        Running now = current();
        Path copies = folder.resolve(now.testClass).resolve("failure-" + failures.incrementAndGet());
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
