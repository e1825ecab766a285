package io.trivet.torture.cluster;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.KvClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One node as a process on this machine. It can be started and stopped repeatedly, always with the same data directory
 * and log file. Safe for use by many threads, one signal at a time.
 */
public final class NodeProcess implements Endpoint {

    private static final Duration DEATH = Duration.ofSeconds(60);
    private static final int TAIL_LINES = 40;

    /** The network is the cluster's own. These are not in the file, which the last release reads too. */
    private static final List<String> ON_NETWORK = List.of("--set", "trust_network=true", "--set", "cluster.form=true");

    private final NodeSetup setup;
    private ProjectRoot release;
    private @Nullable Process process;
    private boolean paused;
    private List<String> wrapper = List.of();
    private List<String> configured = List.of();
    private List<String> priority = List.of();
    private int starts;

    NodeProcess(NodeSetup setup, ProjectRoot release) {
        this.setup = setup;
        this.release = release;
    }

    @Override
    public String id() {
        return setup.id();
    }

    @Override
    public KvClient client() {
        return setup.client();
    }

    public Path dataDir() {
        return setup.dataDir();
    }

    /** Its configuration file. */
    public Path config() {
        return setup.config();
    }

    /** The address for clients. */
    public URI http() {
        return setup.http();
    }

    /** The command-line options with which a tool connects to this node. */
    public List<String> endpoint() {
        List<String> options = new ArrayList<>(List.of("--endpoint", http().toString()));
        setup.authority().ifPresent(file -> options.addAll(List.of("--ca", file.toString())));
        setup.token().ifPresent(file -> options.addAll(List.of("--token-file", file.toString())));
        return options;
    }

    /** The address for the other members, {@code host:port}. */
    public String raft() {
        return setup.raft();
    }

    /** Its own file system, if it has one. */
    public Optional<Disk> disk() {
        return setup.disk();
    }

    /** Its own wall clock, if it has one. */
    public Optional<Clock> clock() {
        return setup.clock();
    }

    /** The switch that makes its disk hang, if it has one. */
    public Optional<Switch> hangingDisk() {
        return setup.hangingDisk();
    }

    /** The switch that stalls its threads, if it has one. */
    public Optional<Switch> handover() {
        return setup.handover();
    }

    /** Replaces the software of the node, from its next start on. */
    public synchronized void install(ProjectRoot other) {
        release = other;
    }

    /**
     * Sets a wrapper command that precedes its command line, from its next start on. The wrapper must keep the process
     * id.
     */
    public synchronized void wrap(List<String> words) {
        wrapper = words;
    }

    /** Sets further arguments for its command line, from its next start on. */
    public synchronized void configure(List<String> options) {
        configured = options;
    }

    /** Sets its leader priority, from its next start on. */
    public synchronized void prioritize(int leaderPriority) {
        priority = List.of("--set", "raft.leader_priority=" + leaderPriority);
    }

    /** How often it was started. */
    public synchronized int starts() {
        return starts;
    }

    /** Starts the process; does not wait until it serves. */
    public void start() {
        start(List.of());
    }

    /** Starts the process with further arguments; does not wait until it serves. */
    public synchronized void start(List<String> options) {
        if (alive()) {
            throw new IllegalStateException(id() + " runs already");
        }
        // The launcher's process becomes the JVM itself; there is no other one in between.
        List<String> command = new ArrayList<>(setup.prefix());
        command.addAll(wrapper);
        command.addAll(List.of(
                release.launcher().toString(),
                "server",
                "--config",
                setup.config().toString()));
        command.addAll(priority);
        command.addAll(!raft().startsWith("127.") && release.hasSetting("trust_network") ? ON_NETWORK : List.of());
        command.addAll(configured);
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(setup.log().toFile()));
        builder.environment().putAll(setup.environment());
        try {
            process = builder.start();
            starts++;
            paused = false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command, e);
        }
    }

    public synchronized boolean alive() {
        return process != null && process.isAlive();
    }

    /**
     * Returns this node. Call it while polling, to fail at once if the node has exited and nothing will restart it.
     *
     * @throws IllegalStateException when its process has exited
     */
    public NodeProcess requireAlive() {
        if (!alive()) {
            throw new IllegalStateException(this + " ended by itself");
        }
        return this;
    }

    /**
     * Waits for something that the running node does.
     *
     * @throws IllegalStateException when it exits, or has not done it in time; the message has the end of its log
     */
    public void await(String what, Duration limit, BooleanSupplier done) {
        try {
            Poll.until(this + " " + what, limit, () -> requireAlive().responsive() && done.getAsBoolean());
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + "; its log ends:\n" + logTail(), e);
        }
    }

    /** Whether the process runs and is not frozen. */
    public synchronized boolean responsive() {
        return alive() && !paused;
    }

    public synchronized long pid() {
        return running().pid();
    }

    /** Sends SIGKILL, and waits until the process is gone. */
    public synchronized void kill9() {
        Process target = running();
        target.descendants().forEach(ProcessHandle::destroyForcibly);
        target.destroyForcibly();
        if (!exited(target, DEATH)) {
            throw new IllegalStateException(id() + " outlived SIGKILL by " + DEATH.toSeconds() + " s");
        }
    }

    /** Deletes the data directory, as if the machine was lost. The process must not run. */
    public synchronized void destroyData() {
        if (alive()) {
            throw new IllegalStateException(id() + " runs");
        }
        Unchecked.run(() -> LocalCluster.deleteTree(setup.dataDir()));
    }

    /** Sends SIGTERM; does not wait. */
    public synchronized void terminate() {
        running().destroy();
    }

    /** Waits until the process exits. Returns its exit status, or nothing when it still runs after {@code limit}. */
    public OptionalInt awaitExit(Duration limit) {
        Process target = running();
        return exited(target, limit) ? OptionalInt.of(target.exitValue()) : OptionalInt.empty();
    }

    /** Sends SIGSTOP: the node keeps its connections and its memory, and does nothing. */
    public synchronized void pause() {
        Signal.STOP.send(pid());
        paused = true;
    }

    /**
     * Its exit status, which is 128 plus the signal's number if a signal killed it; empty when it runs or never ran.
     */
    public synchronized OptionalInt exitStatus() {
        return process == null || process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Whether it is between {@link #pause} and {@link #resume}. */
    public synchronized boolean paused() {
        return alive() && paused;
    }

    /** Sends SIGCONT. */
    public synchronized void resume() {
        Signal.CONT.send(pid());
        paused = false;
    }

    /** The standard output and standard error of all its runs so far. */
    public List<String> logLines() {
        return Files.exists(setup.log()) ? Unchecked.get(() -> Files.readAllLines(setup.log())) : List.of();
    }

    /** How many lines of the log contain a text. */
    public long logged(String text) {
        return logLines().stream().filter(line -> line.contains(text)).count();
    }

    /** The last lines of the log, for error messages. */
    public String logTail() {
        List<String> lines = logLines();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    private synchronized Process running() {
        if (process == null) {
            throw new IllegalStateException(id() + " was never started");
        }
        return process;
    }

    private static boolean exited(Process target, Duration limit) {
        return Unchecked.get(() -> target.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public String toString() {
        return setup.id();
    }
}
