package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.CompactionResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.server.service.ClusterService;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Builds the header that every response of etcd's API has. Thread-safe. */
final class ResponseHeaders {
    private final long clusterId;
    private final long memberId;
    private final ClusterService cluster;

    ResponseHeaders(ClusterService cluster) {
        this.clusterId = number(cluster.clusterId());
        this.memberId = memberId(cluster.clusterId(), cluster.nodeId());
        this.cluster = cluster;
    }

    /** The numeric ID by which etcd's clients know a member. */
    static long memberId(String clusterId, String nodeId) {
        return number(clusterId + "/" + nodeId);
    }

    private static long number(String id) {
        return UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }

    /** A header with this node's current revision, for a response that is not about records. */
    ResponseHeader now() {
        return at(cluster.own().revision());
    }

    /** @param revision the revision of the write, or of the state that was read; never one taken afterwards */
    ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRevision(revision)
                .setRaftTerm(cluster.term())
                .build();
    }

    /** A response that has only the header of {@link #now}. */
    Message alone() {
        return aloneAt(cluster.own().revision());
    }

    /** A response that has only a header. All such types of etcd have the same encoding, so one stands for them. */
    Message aloneAt(long revision) {
        return CompactionResponse.newBuilder().setHeader(at(revision)).build();
    }
}
