package io.trivet.server.raft;

import io.trivet.server.raft.election.Contact;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Whether this node hears its cluster. {@link RaftService} knows it, and tests play it. */
public interface ClusterContact {
    /** As {@link ReplicatedLog#staleness}. The node has reads confirmed by itself whenever no client does. */
    @Nullable Duration staleness();

    /** As {@link io.trivet.server.raft.storage.DiskHealth#hang}. */
    String hang();

    /**
     * Finds out whom a node reaches that gets no read confirmed. The call blocks until the leader responds or is silent, or for up to a
     * second for each other voter.
     */
    Contact contact();
}
