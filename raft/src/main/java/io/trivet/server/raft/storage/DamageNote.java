package io.trivet.server.raft.storage;

import io.trivet.server.folder.DataFolder;
import io.trivet.statemachine.command.DamagedException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft/damaged}, which says that this node has found a damaged file. A service manager restarts a node that exits, and it
 * would pass for sound until that file is read again. The note is no proof: it has the node verify its table files at its start.
 */
public final class DamageNote {
    private static final Logger LOG = LoggerFactory.getLogger(DamageNote.class);

    private final DataFolder folder;
    private final Path file;

    public DamageNote(DataFolder folder) {
        this.folder = folder;
        this.file = folder.raft().resolve("damaged");
    }

    /** A handler that first writes the note, if the node halts for damage. */
    public FatalErrorHandler before(FatalErrorHandler fatal) {
        return new FatalErrorHandler() {
            @Override
            public void halt(String message, @Nullable Throwable cause) {
                for (Throwable each = cause; each != null; each = each.getCause()) {
                    if (each instanceof DamagedException found) {
                        write(found);
                        break;
                    }
                }
                fatal.halt(message, cause);
            }

            @Override
            public void removed(String message) {
                fatal.removed(message);
            }
        };
    }

    /** Does not sync, as the node may have to exit at once. */
    public void write(DamagedException found) {
        try (FileChannel note = Disk.createFile(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            note.write(StandardCharsets.UTF_8.encode(found.getMessage() + "\n"));
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Disk.reason(e));
        }
    }

    /**
     * If there is a note, reads all table files of the store and of the snapshots, and deletes the note when they are sound.
     *
     * @param damaged receives the first damage
     */
    public void verify(Consumer<DamagedException> damaged) throws IOException {
        if (!Disk.exists(file)) {
            return;
        }
        LOG.info("verifying the table files in {}, as one was damaged before this start", folder.root());
        try {
            verify(folder.store());
            verify(folder.raft().resolve("snapshot"));
            Files.delete(file);
        } catch (DamagedException e) {
            damaged.accept(e);
        }
    }

    private static void verify(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            for (Path within : Disk.list(path)) {
                verify(within);
            }
        } else if (ImmutableFiles.isOne(path)) {
            try {
                ImmutableFiles.verify(path);
            } catch (StoreException e) {
                if (Disk.exists(path)) { // otherwise the store has compacted it meanwhile
                    throw e;
                }
            }
        }
    }
}
