package io.trivet.simulation.cluster;

import io.trivet.server.folder.NodeIdentity;
import io.trivet.simulation.raft.RaftFiles;

/** The simulated data directory that a node starts from. */
record DataDirectory(NodeIdentity identity, RaftFiles raft) {
    static DataDirectory empty(int id, String instance) {
        return new DataDirectory(
                new NodeIdentity("n" + id, "simulation", instance, NodeIdentity.EMPTY, NodeIdentity.State.NEW, null),
                RaftFiles.EMPTY);
    }

    DataDirectory with(RaftFiles files) {
        return new DataDirectory(identity, files);
    }
}
