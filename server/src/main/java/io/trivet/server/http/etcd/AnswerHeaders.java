package io.trivet.server.http.etcd;

import io.trivet.etcd.ResponseHeader;
import io.trivet.server.service.ClusterService;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Makes the header that each answer of etcd's API has. Thread-safe. */
final class AnswerHeaders {
    private final long clusterId;
    private final long memberId;
    private final ClusterService cluster;

    AnswerHeaders(ClusterService cluster) {
        this.clusterId = number(cluster.clusterId());
        this.memberId = memberId(cluster.clusterId(), cluster.nodeId());
        this.cluster = cluster;
    }

    /** The number by which etcd's clients know a member. */
    static long memberId(String clusterId, String nodeId) {
        return number(clusterId + "/" + nodeId);
    }

    private static long number(String id) {
        return UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }

    /** With the revision that this node has now, for an answer that is not about records. */
    ResponseHeader now() {
        return at(cluster.own().revision());
    }

    /** @param revision that of the write, or of the state that was read: never one taken afterwards */
    ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRevision(revision)
                .setRaftTerm(cluster.term())
                .build();
    }
}
