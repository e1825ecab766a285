package io.trivet.server.folder;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that exists from before a restore moves a node's data aside until it has written the new {@code node.json}. Meanwhile
 * the data directory is empty or missing, and a node that started would form a cluster without records.
 */
final class RestoreMarker {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreMarker.class);

    private RestoreMarker() {}

    /** For a data directory that is renamed. */
    static Path beside(Path root) {
        return root.resolveSibling(".trivet-restoring-" + root.getFileName());
    }

    /** For a data directory whose content is moved. */
    static Path inside(Path root) {
        return root.resolve(".trivet-restoring");
    }

    /** On disk when this returns. */
    static void create(Path marker) throws IOException {
        Disk.createFile(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
        Disk.sync(Disk.parent(marker));
    }

    /** Null when the data directory has no marker. */
    static @Nullable Path find(Path root) throws IOException {
        for (Path marker : List.of(inside(root), beside(root))) {
            if (Disk.exists(marker)) {
                return marker;
            }
        }
        return null;
    }

    /** For a data directory with a {@code node.json}, in which a marker that stays has no effect. */
    static void delete(Path root) {
        for (Path marker : List.of(inside(root), beside(root))) {
            try {
                Files.deleteIfExists(marker);
            } catch (IOException e) {
                LOG.warn("cannot delete {}: {}", marker, Disk.reason(e));
            }
        }
    }
}
