package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that other members may copy from this node. A file is verified before it is sent, so corruption does
 * not spread. Thread-safe.
 */
public final class Offers {

    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.Offers");

    private final DiskHealth health;
    private final Map<Long, Offer> byReaderId = new ConcurrentHashMap<>();

    Offers(DiskHealth health) {
        this.health = health;
    }

    /** @param uri as JRaft makes it for the snapshot, such as {@code remote://10.0.0.1:7001/42} */
    void add(String uri, SnapshotReader snapshot) {
        byReaderId.put(Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1)), new Offer(snapshot));
    }

    void remove(SnapshotReader snapshot) {
        byReaderId.values().removeIf(offer -> offer.snapshot.equals(snapshot));
    }

    /**
     * Whether a part of a file may be sent. Verifies the whole file when a member asks for its beginning. A member that
     * finds a wrong digest asks for the beginning again, so this also finds later corruption.
     */
    public boolean maySend(GetFileRequest request) {
        Offer offer = byReaderId.get(request.getReaderId());
        if (offer == null || request.getOffset() > 0) {
            return true; // JRaft refuses a reader that it does not know
        }
        try {
            offer.verify(request.getFilename());
            return true;
        } catch (CorruptException e) {
            health.reportCorruption(Corruption.of(Corruption.Kind.SNAPSHOT, e.getMessage()));
        } catch (IOException | StoreException e) {
            if (byReaderId.containsKey(request.getReaderId())) { // otherwise it was deleted meanwhile
                LOG.error("cannot send the snapshot in {}: {}", offer.snapshot.getPath(), e.getMessage());
            }
        }
        return false;
    }

    private static final class Offer {
        private final SnapshotReader snapshot;

        /** The parts of the manifest, by the names that members ask for. */
        private volatile Map<String, Part> parts = Map.of();

        Offer(SnapshotReader snapshot) {
            this.snapshot = snapshot;
        }

        /** The manifest is read when it or JRaft's description is sent, and not for each of its parts. */
        void verify(String name) throws IOException {
            Path checkpoint = Path.of(snapshot.getPath(), DataFiles.STORE);
            if (!parts.containsKey(name)) {
                SnapshotChecksum.verify(snapshot);
                parts = CheckpointManifest.read(checkpoint).parts().stream()
                        .collect(Collectors.toMap(part -> DataFiles.STORE + "/" + part.name(), part -> part));
            }
            Part part = parts.get(name);
            if (part != null) {
                part.verify(checkpoint.resolve(part.name()));
            }
        }
    }
}
