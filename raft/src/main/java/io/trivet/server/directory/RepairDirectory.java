package io.trivet.server.directory;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which a repair builds a node's new {@code raft} directory. Nothing else changes until that is
 * complete, and a crash at any moment leaves the old data or the new:
 *
 * <ol>
 *   <li>{@code repair.part} is being built,
 *   <li>{@code repair} is complete and on disk. The store and {@code raft} are moved aside, and it becomes {@code raft}.
 * </ol>
 */
public final class RepairDirectory {
    private final DataDirectory dataDirectory;
    private final Path part;
    private final Path complete;

    public RepairDirectory(DataDirectory dataDirectory) {
        this.dataDirectory = dataDirectory;
        this.part = DataFiles.partialRepair(dataDirectory.root());
        this.complete = DataFiles.completeRepair(dataDirectory.root());
    }

    /** Where the new directory is built. What an earlier attempt has copied is still there. */
    public Path part() {
        return part;
    }

    /**
     * Replaces the old directory with the new one, which must be on disk, and adds the repair to the new one's history.
     */
    public Repair commit(Corruption corruption, String action) throws IOException {
        String aside =
                DirectoryContent.freeAside(dataDirectory.root()).getFileName().toString();
        Repair repair = new Repair(corruption, Instant.now().truncatedTo(ChronoUnit.MILLIS), action, aside);
        RepairHistory.add(dataDirectory.raft(), part, repair);
        ArchiveNote.copy(dataDirectory.root(), part);

        Disk.rename(part, complete);
        swap(dataDirectory.root().resolve(aside));
        return repair;
    }

    /** Finishes a {@link #commit} that a crash has interrupted. */
    public void recover() throws IOException {
        if (Disk.exists(complete)) {
            List<Repair> repairs = RepairHistory.read(complete);
            swap(
                    repairs.isEmpty()
                            ? DirectoryContent.freeAside(dataDirectory.root())
                            : aside(repairs.get(repairs.size() - 1)));
        }
    }

    /**
     * Moves the old data aside and the new directory into place. The old data forms a data directory of its own, for
     * {@code snapshot save --data-dir}.
     */
    private void swap(Path aside) throws IOException {
        Disk.makeDirectories(aside);
        IdentityFile.write(DataFiles.identity(aside), dataDirectory.identity());
        for (Path path : DirectoryContent.of(dataDirectory.root())) {
            if (path.equals(dataDirectory.raft()) || DataFiles.isOfStore(path)) {
                Path moved = aside.resolve(path.getFileName());
                Disk.deleteTree(moved); // a power failure may have left both names
                Disk.rename(path, moved);
            }
        }
        Disk.sync(dataDirectory.root());
        Disk.rename(complete, dataDirectory.raft());
    }

    private Path aside(Repair repair) {
        Path named = dataDirectory.root().resolve(repair.aside());
        return DirectoryContent.isAside(dataDirectory.root(), named)
                ? named
                : DirectoryContent.freeAside(dataDirectory.root());
    }

    /**
     * Deletes one directory to free space: first what earlier repairs have moved aside, except the last one; then the
     * store and the snapshots. The log and the vote always stay.
     *
     * @param keepsSnapshots whether the new directory shares their files, so that nothing would be gained
     * @return what was deleted; null when nothing is left
     */
    public @Nullable Path makeSpace(boolean keepsSnapshots) throws IOException {
        List<Path> candidates = new ArrayList<>(RepairHistory.read(dataDirectory.raft()).stream()
                .filter(repair -> !repair.aside().isEmpty())
                .map(this::aside)
                .toList());
        if (!candidates.isEmpty()) {
            candidates.remove(candidates.size() - 1);
        }
        DirectoryContent.of(dataDirectory.root()).stream()
                .filter(DataFiles::isOfStore)
                .forEach(candidates::add);
        Path snapshots = DataFiles.snapshots(dataDirectory.raft());
        for (Path snapshot : !keepsSnapshots && Disk.exists(snapshots) ? Disk.list(snapshots) : List.<Path>of()) {
            candidates.add(DataFiles.checkpoint(snapshot)); // the snapshot's name stays, and shows the index reached
        }
        for (Path candidate : candidates) {
            if (Files.isDirectory(candidate)) {
                Disk.deleteTree(candidate);
                return candidate;
            }
        }
        return null;
    }
}
