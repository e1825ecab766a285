package io.trivet.bench.load.archive;

import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An object of an archive, as its file name describes it. The nodes and the file system have the same clock.
 *
 * @param revision after its last entry; an upper bound unless it is exact
 * @param proposed when the leader proposed that entry
 * @param appeared when the file got its name
 */
record Stored(boolean isBase, long revision, boolean isExact, Instant proposed, Instant appeared) {
    private static final Pattern END = Pattern.compile("[0-9]+\\.[0-9]+\\.([0-9]+)-([ru])([0-9]+)-");

    static Stored of(Path file) {
        String name = file.getFileName().toString();
        Matcher end = END.matcher(name);
        if (!end.find()) {
            throw new IllegalStateException(file + " is no object of an archive");
        }
        FileTime renamed = (FileTime) Unchecked.get(() -> Files.getAttribute(file, "unix:ctime"));
        return new Stored(
                name.contains(".trivet"),
                Long.parseLong(end.group(3)),
                end.group(2).equals("r"),
                Instant.ofEpochMilli(Long.parseLong(end.group(1))),
                renamed.toInstant());
    }

    /**
     * The longest time from the proposal of a write to its object. The oldest write in an object follows the end of the objects before it.
     *
     * @param since when the load began, which had no pause and is archived now
     */
    static Duration worstDelay(List<Stored> objects, Instant since) {
        Instant reached = since;
        Duration worst = Duration.ZERO;
        for (Stored object :
                objects.stream().sorted(Comparator.comparing(Stored::appeared)).toList()) {
            if (object.proposed().isAfter(reached)) {
                worst = Collections.max(List.of(worst, Duration.between(reached, object.appeared())));
                reached = object.proposed();
            }
        }
        return worst;
    }
}
