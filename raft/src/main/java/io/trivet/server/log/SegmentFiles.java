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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the files of a log by their names.
 *
 * <p>The first release wrote the numbers in the digits of the default locale, and later found such files only if the
 * digits were 0 to 9. The others still belong to the log, unless it has continued without them.
 */
final class SegmentFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);
    private static final int DIGITS = 10;
    private static final Pattern NAME = Pattern.compile("\\p{Nd}{" + DIGITS + "}\\.segment");

    private SegmentFiles() {}

    static String name(int number) {
        return String.format(Locale.ROOT, "%0" + DIGITS + "d.segment", number);
    }

    static boolean isSegment(Path file) {
        return NAME.matcher(nameOnDisk(file)).matches();
    }

    /** @param file a {@link #isSegment segment} */
    static int number(Path file) {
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

    /** All segment files in order, including those that a gap separates from the newest. */
    static List<Path> all(Path directory) throws IOException {
        return Disk.list(directory).stream()
                .filter(SegmentFiles::isSegment)
                .sorted(Comparator.comparingInt(SegmentFiles::number))
                .toList();
    }

    /** The files of the log, from the oldest to the newest. */
    static List<Path> of(Path directory) throws IOException {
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
        try (Segment segment = Segment.open(file, number(file), false)) {
            segment.recover(ByteBuffer.allocate(Math.toIntExact(Files.size(file))), (header, location, data) -> {
                if (header.kind() != SegmentedLog.DISCARDED) {
                    indexes.add(header.index());
                }
            });
        }
        return indexes.isEmpty() ? Long.MAX_VALUE : indexes.get(0);
    }

    /**
     * Renames files with other digits, or sets them aside if the log has continued without them. After a crash halfway,
     * the remaining files must lead to the same decision as all of them did. So those that belong to the log are
     * renamed from the oldest on, and the others from the newest on.
     */
    static void rename(Path directory) throws IOException {
        List<Path> others =
                all(directory).stream().filter(SegmentFiles::hasOtherDigits).toList();
        if (others.isEmpty()) {
            return;
        }
        if (of(directory).containsAll(others)) {
            for (Path file : others) {
                LOG.info("renaming {}, which has its number in other digits", file);
                Disk.rename(file, directory.resolve(name(number(file))));
            }
        } else {
            for (int i = others.size() - 1; i >= 0; i--) {
                Path unused = directory.resolve(name(number(others.get(i))) + ".unused");
                LOG.warn(
                        "an earlier build did not find {}, and the log has gone on without it: kept as {}",
                        others.get(i),
                        unused);
                Disk.rename(others.get(i), unused);
            }
        }
    }
}
