package io.trivet.bench.cluster;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/** A group of named processes. Closing it kills them all; so does this JVM's exit. Used by one thread. */
public final class ProcessGroup implements AutoCloseable {

    /** The map is concurrent, as the JVM may exit while the group is being closed. */
    private final Map<String, Process> processes = new ConcurrentSkipListMap<>();

    private final Thread shutdownHook;

    /** @param name used for the thread that kills the group when this JVM exits */
    public ProcessGroup(String name) {
        this.shutdownHook = new Thread(this::killAll, "kill-" + name);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Creates a directory for a group's files, and deletes what an earlier group has left there. */
    public static Path emptyDirectory(Path parent, String name) {
        Path directory = parent.toAbsolutePath().resolve(name);
        Unchecked.run(() -> LocalCluster.deleteTree(directory));
        return Unchecked.get(() -> Files.createDirectories(directory));
    }

    /** Starts a process, once an earlier one of this name has exited; its output is appended to {@code log}. */
    public void start(String name, List<String> command, Path log) {
        Process earlier = processes.get(name);
        if (earlier != null) {
            earlier.onExit().join();
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        processes.put(name, Unchecked.get(builder::start));
    }

    /** The process that was started last by this name. */
    public ProcessHandle get(String name) {
        return Objects.requireNonNull(processes.get(name)).toHandle();
    }

    /** Returns the ids of the processes that were started and not killed, by name. */
    public Map<String, Long> pids() {
        Map<String, Long> pids = new LinkedHashMap<>();
        processes.forEach((name, process) -> pids.put(name, process.pid()));
        return pids;
    }

    /** Kills every process with SIGKILL. */
    public void killAll() {
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(process -> process.onExit().join());
        processes.clear();
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
