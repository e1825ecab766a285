package io.trivet.server.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The inodes of a file system. Each file needs one, however many bytes are free.
 *
 * @param total the number of inodes
 * @param free the number of unused inodes
 */
public record Inodes(long total, long free) {
    /** The value for a file system that does not count its inodes. */
    public static final Inodes UNLIMITED = new Inodes(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final int TIMEOUT_SECONDS = 10;

    /** Btrfs reports a total of 0, and CephFS -1 free ones, which some programs print as 2^64 - 1. */
    private static final Pattern COUNTS = Pattern.compile("([1-9][0-9]{0,17}) ([0-9]{1,18})");

    private static final int PART_OF_TOTAL = 4;
    private static final int MIN_RESERVE = 100;
    private static final int MAX_RESERVE = 1_000;

    /**
     * Runs {@code stat}, because Java has no API for this. Creating files as a probe would take the last inodes from
     * the node itself. Blocks for some milliseconds, and ten seconds at most.
     *
     * @throws IOException when the program does not run, or fails
     */
    public static Inodes of(Path directory) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "stat", "-f", "-c", "%c %d", directory.toAbsolutePath().toString())
                .redirectErrorStream(true);
        builder.environment().clear(); // it needs neither the node's secrets nor its locale
        Process stat = builder.start();
        try (InputStream out = stat.getInputStream()) {
            if (!stat.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("stat does not respond");
            }
            String printed = new String(out.readAllBytes(), StandardCharsets.UTF_8).strip();
            if (stat.exitValue() != 0) {
                throw new IOException(printed);
            }
            return parse(printed);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return UNLIMITED; // the node is stopping
        } finally {
            stat.destroyForcibly();
        }
    }

    /** @param counts the total, a space, and the free ones */
    static Inodes parse(String counts) {
        Matcher found = COUNTS.matcher(counts);
        return found.matches() ? new Inodes(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))) : UNLIMITED;
    }

    /** How many inodes must stay free for the log, compactions and snapshots. */
    public long reserve() {
        return Math.max(MIN_RESERVE, Math.min(total / PART_OF_TOTAL, MAX_RESERVE));
    }

    /** Whether so few inodes are free that a start, a compaction or a snapshot may fail. */
    public boolean areExhausted() {
        return free < reserve() / 2;
    }
}
