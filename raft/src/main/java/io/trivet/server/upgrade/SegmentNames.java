package io.trivet.server.upgrade;

import static io.trivet.server.log.SegmentFiles.name;
import static io.trivet.server.log.SegmentFiles.number;

import io.trivet.server.log.SegmentFiles;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renames the log files that 0.1.0 has numbered in the digits of its locale. */
public final class SegmentNames {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentNames.class);

    private SegmentNames() {}

    /**
     * Renames files with other digits, or sets them aside if the log has continued without them. After a crash halfway,
     * the remaining files must lead to the same decision as all of them did. So those that belong to the log are
     * renamed from the oldest on, and the others from the newest on.
     */
    public static void rename(Path directory) throws IOException {
        List<Path> others = SegmentFiles.withOtherDigits(directory);
        if (others.isEmpty()) {
            return;
        }
        if (SegmentFiles.of(directory).containsAll(others)) {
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
