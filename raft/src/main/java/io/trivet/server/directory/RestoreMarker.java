package io.trivet.server.directory;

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

    /** The marker is beside a data directory that is renamed, and inside one whose content is moved. */
    private static List<Path> places(Path root) {
        return List.of(DataFiles.restoreMarkerInside(root), DataFiles.restoreMarkerBeside(root));
    }

    /** Creates a marker, which is on disk when this returns. */
    static void create(Path marker) throws IOException {
        Disk.createFile(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
        Disk.sync(Disk.parent(marker));
    }

    /** Returns the data directory's marker, or null if it has none. */
    static @Nullable Path find(Path root) throws IOException {
        for (Path marker : places(root)) {
            if (Disk.exists(marker)) {
                return marker;
            }
        }
        return null;
    }

    /**
     * Deletes the markers, and only logs a failure: a marker has no effect once the data directory has a
     * {@code node.json}.
     */
    static void delete(Path root) {
        for (Path marker : places(root)) {
            try {
                Files.deleteIfExists(marker);
            } catch (IOException e) {
                LOG.warn("cannot delete {}: {}", marker, Disk.reason(e));
            }
        }
    }
}
