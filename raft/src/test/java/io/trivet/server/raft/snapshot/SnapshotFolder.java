package io.trivet.server.raft.snapshot;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import java.nio.file.Path;

/** The folder of a snapshot, as JRaft would make it. */
final class SnapshotFolder extends LocalSnapshotWriter {
    SnapshotFolder(Path path) {
        super(path.toString(), null, new RaftOptions());
        assertTrue(path.toFile().mkdir());
    }
}
