package io.trivet.server.raft.identity;

import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;

/**
 * The identity that a node claims.
 *
 * @param incarnation the id of its {@link Incarnation}; empty until it is part of one
 * @param raft its address in the list of members
 */
public record Identity(String cluster, String incarnation, String id, String instance, String raft) {
    private static final int VERSION = 1;

    public static Identity of(NodeIdentity node, String raft) {
        Incarnation incarnation = node.incarnation();
        return new Identity(
                node.clusterId(), incarnation == null ? "" : incarnation.id(), node.nodeId(), node.instance(), raft);
    }

    public byte[] encode() {
        return new ByteWriter(1 << 8)
                .unsignedByte(VERSION)
                .text(cluster)
                .text(incarnation)
                .text(id)
                .text(instance)
                .text(raft)
                .toBytes();
    }

    public static Identity decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, "a node's identity");
        in.version(VERSION);
        return new Identity(in.text(), in.text(), in.text(), in.text(), in.text());
    }
}
