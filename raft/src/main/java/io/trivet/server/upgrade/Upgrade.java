package io.trivet.server.upgrade;

import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.SegmentedLog;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.nio.file.Path;

/** Runs all steps of this package. */
public final class Upgrade {
    private Upgrade() {}

    /**
     * Must run before the log is written, and before the store applies an entry.
     *
     * @param raft a node's {@code raft} directory, with its subdirectories
     */
    public static void run(Path raft, Store store) throws IOException {
        Path log = DataFiles.log(raft);
        SegmentNames.rename(log);
        VoteChecksum.add(raft);
        if (LostTime.isPossible(store) && SegmentedLog.exists(log)) {
            try (SegmentedLog records = SegmentedLog.forReading(log)) {
                LostTime.restore(records, store);
            }
        }
    }
}
