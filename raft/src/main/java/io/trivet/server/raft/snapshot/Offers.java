package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.trivet.server.folder.Damage;
import io.trivet.server.folder.DataFiles;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.DamagedException;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots that other members may copy from this node. A file is verified before it is sent, so damage stays here. Thread-safe. */
public final class Offers {

    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.Offers");

    private final DiskHealth health;
    private final Map<Long, SnapshotReader> byReaderId = new ConcurrentHashMap<>();

    Offers(DiskHealth health) {
        this.health = health;
    }

    /** @param uri as JRaft makes it for the snapshot, such as {@code remote://10.0.0.1:7001/42} */
    void add(String uri, SnapshotReader snapshot) {
        byReaderId.put(Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1)), snapshot);
    }

    void remove(SnapshotReader snapshot) {
        byReaderId.values().remove(snapshot);
    }

    /**
     * Reads a file whole when a member asks for its beginning. A member that receives a wrong digest asks for the beginning again. So this
     * also finds damage that came later.
     */
    public boolean maySend(GetFileRequest request) {
        SnapshotReader snapshot = byReaderId.get(request.getReaderId());
        if (snapshot == null || request.getOffset() > 0) {
            return true; // JRaft refuses a reader that it does not know
        }
        try {
            verify(snapshot, request.getFilename());
            return true;
        } catch (DamagedException e) {
            health.damaged(Damage.of(Damage.Kind.SNAPSHOT, e.getMessage()));
        } catch (IOException | StoreException e) {
            if (byReaderId.containsKey(request.getReaderId())) { // otherwise it was deleted meanwhile
                LOG.error("cannot send the snapshot in {}: {}", snapshot.getPath(), e.getMessage());
            }
        }
        return false;
    }

    private static void verify(SnapshotReader snapshot, String name) throws IOException {
        SnapshotChecksum.verify(snapshot);
        Path checkpoint = Path.of(snapshot.getPath(), DataFiles.STORE);
        for (Part part : CheckpointManifest.read(checkpoint).parts()) {
            if (name.equals(DataFiles.STORE + "/" + part.name())) {
                part.verify(checkpoint.resolve(part.name()));
            }
        }
    }
}
