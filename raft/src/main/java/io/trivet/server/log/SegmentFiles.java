package io.trivet.server.log;

import io.trivet.server.config.Installation;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Finds the files of a log by their names.
 *
 * <p>The first release wrote the numbers in the digits of the default locale, and later found such files only if the
 * digits were 0 to 9. The others still belong to the log, unless it has continued without them.
 */
public final class SegmentFiles {
    private static final int DIGITS = 10;
    private static final Pattern NAME = Pattern.compile("\\p{Nd}{" + DIGITS + "}\\.segment");

    private SegmentFiles() {}

    public static String name(int number) {
        return String.format(Locale.ROOT, "%0" + DIGITS + "d.segment", number);
    }

    static boolean isSegment(Path file) {
        return NAME.matcher(nameOnDisk(file)).matches();
    }

    /** @param file a {@link #isSegment segment} */
    public static int number(Path file) {
        return Integer.parseInt(nameOnDisk(file), 0, DIGITS, 10); // accepts the digits of any script
    }

    /**
     * The name with all its characters; {@link Path#toString} replaces those that the charset of this process lacks.
     */
    private static String nameOnDisk(Path file) {
        String path = file.toUri().getPath();
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static boolean hasOtherDigits(Path file) {
        return !file.endsWith(name(number(file)));
    }

    /** The files whose names have other digits than 0 to 9, in order. */
    public static List<Path> withOtherDigits(Path directory) throws IOException {
        return all(directory).stream().filter(SegmentFiles::hasOtherDigits).toList();
    }

    /** All segment files in order, including those that a gap separates from the newest. */
    static List<Path> all(Path directory) throws IOException {
        return Disk.list(directory).stream()
                .filter(SegmentFiles::isSegment)
                .sorted(Comparator.comparingInt(SegmentFiles::number))
                .toList();
    }

    /** The files of the log, from the oldest to the newest. */
    public static List<Path> of(Path directory) throws IOException {
        List<Path> files = new ArrayList<>(all(directory));
        List<Path> others = files.stream().filter(SegmentFiles::hasOtherDigits).toList();
        if (others.isEmpty()) {
            return files;
        }
        files.removeAll(others);
        try (SegmentedLog log = SegmentedLog.forReading(directory, files)) {
            Path next = others.get(0);
            if (number(next) > log.newestWritten()) {
                if (firstIndex(next) <= log.lastIndex()) {
                    throw new IOException("it cannot be told whether " + next
                            + " belongs to the log: an earlier build named"
                            + " it in other digits. Replace this member: " + Installation.command("member replace"));
                }
                files.removeIf(file -> number(file) > log.newestWritten());
                files.addAll(others);
            }
        }
        return files;
    }

    /** The first index that was written to a file, apart from markers of discarded records. */
    private static long firstIndex(Path file) throws IOException {
        List<Long> indexes = new ArrayList<>();
        try (LogSegment segment = LogSegment.open(file, number(file), false)) {
            segment.recover(ByteBuffer.allocate(Math.toIntExact(Files.size(file))), (header, location, data) -> {
                if (header.kind() != SegmentedLog.DISCARDED) {
                    indexes.add(header.index());
                }
            });
        }
        return indexes.isEmpty() ? Long.MAX_VALUE : indexes.get(0);
    }
}
