package io.trivet.server.raft.belonging;

import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.Question;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node can report about itself at once, to a node of any cluster incarnation.
 *
 * @param identity the identity of its data directory
 * @param hasLeader whether it leads, or is in contact with a leader
 * @param removed the instances that its cluster has removed; empty while it starts
 */
public record PresenceReport(NodeIdentity identity, boolean hasLeader, List<String> removed) {
    public static final Question<PresenceReport> QUESTION =
            new Question<>(PeerRequest.Kind.PRESENCE, PresenceReport::decode);

    private static final int VERSION = 1;

    /**
     * The node's incarnation, if it claims to have taken over from that of the node that asks; see {@link BelongingRules}.
     */
    public @Nullable Incarnation successorOf(Incarnation asking, String instance) {
        Incarnation own = identity.incarnation();
        return own != null && own.succeeds(asking, instance) ? own : null;
    }

    public byte[] encode() {
        return new ByteWriter(1 << 10)
                .unsignedByte(VERSION)
                .bytes(identity.encode())
                .bool(hasLeader)
                .list(removed, (instance, to) -> to.text(instance))
                .toBytes();
    }

    public static PresenceReport decode(byte[] bytes) throws IOException {
        ByteReader in = new ByteReader(bytes, "a node's presence");
        in.version(VERSION);
        return new PresenceReport(NodeIdentity.decode(in.bytes()), in.bool(), in.list(Integer.BYTES, ByteReader::text));
    }
}
