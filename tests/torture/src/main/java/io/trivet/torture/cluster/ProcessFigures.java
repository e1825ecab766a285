package io.trivet.torture.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The kernel's figures for a process.
 *
 * @param residentKib resident memory in KiB
 * @param peakKib the peak resident memory since its start
 * @param threads number of threads
 * @param cpu CPU time since its start, to a hundredth of a second
 */
public record ProcessFigures(long residentKib, long peakKib, int threads, Duration cpu) {

    /** A tick in the kernel's reports to programs: a hundredth of a second on every Linux. */
    private static final Duration TICK = Duration.ofMillis(10);

    /** The field's position, counted from the command in parentheses, as the command may contain anything. */
    private static final int USER_TICKS = 11;

    private static final int SYSTEM_TICKS = 12;

    /** Reads {@code /proc/PID/status} and {@code /proc/PID/stat}. */
    public static ProcessFigures of(long pid) {
        String status = read(pid, "status");
        return new ProcessFigures(
                number(status, "VmRSS:"),
                number(status, "VmHWM:"),
                (int) number(status, "Threads:"),
                cpu(read(pid, "stat")));
    }

    /** How many bytes a process has written to disks, including those that the kernel has not flushed yet. */
    public static long writtenBytes(long pid) {
        return number(read(pid, "io"), "write_bytes:");
    }

    private static String read(long pid, String file) {
        return Unchecked.get(() -> Files.readString(Path.of("/proc", Long.toString(pid), file)));
    }

    private static Duration cpu(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return TICK.multipliedBy(Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]));
    }

    private static long number(String text, String label) {
        for (String line : text.lines().toList()) {
            if (line.startsWith(label)) {
                return Long.parseLong(
                        line.substring(label.length()).replace("kB", "").trim());
            }
        }
        throw new IllegalStateException("no " + label + " in the status of the process");
    }

    @Override
    public String toString() {
        return residentKib / 1024 + " MiB resident, " + threads + " threads";
    }
}
