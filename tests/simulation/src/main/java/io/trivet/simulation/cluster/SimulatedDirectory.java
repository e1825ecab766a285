package io.trivet.simulation.cluster;

import io.trivet.server.directory.Fence;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.simulation.raft.RaftFiles;

/** The simulated data directory that a node starts from. */
record SimulatedDirectory(NodeIdentity identity, RaftFiles raft) {
    static SimulatedDirectory empty(int id, String instance) {
        return new SimulatedDirectory(
                new NodeIdentity(
                        "n" + id,
                        "simulation",
                        instance,
                        NodeIdentity.EMPTY,
                        NodeIdentity.State.NEW,
                        null,
                        Fence.NONE,
                        null),
                RaftFiles.EMPTY);
    }

    SimulatedDirectory with(RaftFiles files) {
        return new SimulatedDirectory(identity, files);
    }
}
