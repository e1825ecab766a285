package io.trivet.torture.cluster;

import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A Linux control group that limits a process to a fraction of a core. Closing it lifts the limit; the process may have
 * exited by then.
 */
public final class CpuShare implements AutoCloseable {

    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final int PERIOD_MICROS = 100_000;
    private static final Duration DELETION = Duration.ofSeconds(10);

    private final Path parent;
    private final Path group;

    private CpuShare(Path parent, Path group) {
        this.parent = parent;
        this.group = group;
    }

    /** Why this machine has no such groups, in one sentence; empty when it has. This creates one to find out. */
    public static Optional<String> missing() {
        try {
            limit(ProcessHandle.current().pid(), 100 * Runtime.getRuntime().availableProcessors())
                    .close();
            return Optional.empty();
        } catch (UncheckedIOException | IllegalStateException e) {
            return Optional.of("no control group for processors can be made: " + e.getMessage());
        }
    }

    /** Limits a process to a percentage of one core. */
    public static CpuShare limit(long pid, int percent) {
        int micros = PERIOD_MICROS / 100 * percent;
        try {
            boolean isFirstVersion = Files.exists(ROOT.resolve("cpu"));
            Path parent = isFirstVersion ? ROOT.resolve("cpu") : ROOT;
            if (!isFirstVersion) {
                Files.writeString(parent.resolve("cgroup.subtree_control"), "+cpu");
            }
            Path group = Files.createDirectories(parent.resolve("trivet-" + pid));
            if (isFirstVersion) {
                Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_MICROS));
                Files.writeString(group.resolve("cpu.cfs_quota_us"), Integer.toString(micros));
            } else {
                Files.writeString(group.resolve("cpu.max"), micros + " " + PERIOD_MICROS);
            }
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
            return new CpuShare(parent, group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Poll.until(group + " can be deleted", DELETION, this::delete);
    }

    /** Returns false while the group is busy: an exiting thread cannot be moved, and counts until it is gone. */
    private boolean delete() {
        try {
            for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                release(pid);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return group.toFile().delete();
    }

    private void release(String pid) throws IOException {
        try {
            Files.writeString(parent.resolve("cgroup.procs"), pid);
        } catch (IOException e) {
            if (Files.readAllLines(group.resolve("cgroup.procs")).contains(pid)) { // it is still running
                throw e;
            }
        }
    }
}
