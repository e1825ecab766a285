package io.trivet.server.folder;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Empty files in {@code raft/snapshot}, which say that this replica has come from the snapshot of another member, or may have under an
 * earlier release, and has not been found equal to those of all voters since.
 * If that member was wrong, so is this one, so their equal digests prove nothing. Stateless.
 */
public final class CopyMarker {
    private static final String PREFIX = "copied-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9]{1,18})");

    private CopyMarker() {}

    /** @param index that of the snapshot. The caller syncs the directory with the snapshot's own name */
    public static void add(Path snapshots, long index) throws IOException {
        Disk.createFile(snapshots.resolve(PREFIX + index), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
    }

    public static boolean exists(Path snapshots) throws IOException {
        return !upTo(snapshots, Long.MAX_VALUE).isEmpty();
    }

    /** All voters had this replica's digest at an index. */
    public static void deleteUpTo(Path snapshots, long index) throws IOException {
        for (Path marker : upTo(snapshots, index)) {
            Files.deleteIfExists(marker);
        }
    }

    private static List<Path> upTo(Path snapshots, long index) throws IOException {
        List<Path> markers = new ArrayList<>();
        for (Path path : Disk.exists(snapshots) ? Disk.list(snapshots) : List.<Path>of()) {
            Matcher name = NAME.matcher(path.getFileName().toString());
            if (name.matches() && Long.parseLong(name.group(1)) <= index) {
                markers.add(path);
            }
        }
        return markers;
    }
}
