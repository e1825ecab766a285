package io.trivet.server.raft;

import io.trivet.server.raft.election.ContactState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Whether this node is in contact with its cluster. Implemented by {@link RaftService}, and faked in tests. */
public interface ClusterContact {
    /** See {@link ReplicatedLog#staleness}. While no client reads, the node runs read-index rounds by itself. */
    @Nullable Duration staleness();

    /** See {@link io.trivet.server.raft.storage.DiskHealth#hang}. */
    String hang();

    /**
     * Finds out which members this node reaches, for use when its reads are not confirmed. Blocks until the leader
     * responds or times out, and for up to a second for each other voter.
     */
    ContactState contact();
}
