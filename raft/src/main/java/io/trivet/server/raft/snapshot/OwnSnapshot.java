package io.trivet.server.raft.snapshot;

import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of this node's last snapshot, which a download need not fetch. If the leader has sent that snapshot, its
 * next one has most of them too. Nothing changes a file of a snapshot, so two snapshots can share it. Immutable.
 */
record OwnSnapshot(Map<String, Path> byDigest) {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.OwnSnapshot");

    /** The value for a node without a snapshot. */
    static final OwnSnapshot NONE = new OwnSnapshot(Map.of());

    /** Reads the manifest of a checkpoint; {@link #NONE} if that fails. */
    static OwnSnapshot in(Path checkpoint) {
        Map<String, Path> files = new HashMap<>();
        try {
            for (Part part : CheckpointManifest.read(checkpoint).parts()) {
                files.put(part.sha256(), checkpoint.resolve(part.name()));
            }
        } catch (StoreException e) {
            LOG.debug("a download takes nothing from {}", checkpoint, e);
        }
        return new OwnSnapshot(files);
    }

    /**
     * Makes a hard link to the file with a part's content. Reads the file first: if the disk has corrupted it, the node
     * could not load the new snapshot, and JRaft has deleted the old one by then.
     *
     * @return false when there is no such file, or no link can be made
     */
    boolean link(Part part, Path link) {
        Path file = byDigest.get(part.sha256());
        try {
            if (file != null) {
                part.verify(file);
                Files.createLink(link, file);
                return true;
            }
        } catch (IOException | StoreException | UnsupportedOperationException e) {
            LOG.debug("a download does not take {}", file, e);
        }
        return false;
    }
}
