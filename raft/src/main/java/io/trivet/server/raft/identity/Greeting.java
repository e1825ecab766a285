package io.trivet.server.raft.identity;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;

/**
 * The first request on a connection.
 *
 * @param raft the address to which the sender has connected
 * @param id the member that it knows there; empty if it knows none
 */
public record Greeting(Identity sender, String raft, String id) {
    private static final int VERSION = 1;

    /**
     * Whether a node is the intended recipient. Either its address or its id is enough: the sender may have missed a
     * change of the members, and a configuration may spell an address in another way.
     */
    boolean isFor(Identity node) {
        return sender.cluster().equals(node.cluster()) && (raft.equals(node.raft()) || id.equals(node.id()));
    }

    public byte[] encode() {
        return new ByteWriter(1 << 9)
                .unsignedByte(VERSION)
                .bytes(sender.encode())
                .text(raft)
                .text(id)
                .toBytes();
    }

    public static Greeting decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, "a node's greeting");
        in.version(VERSION);
        return new Greeting(Identity.decode(in.bytes()), in.text(), in.text());
    }
}
