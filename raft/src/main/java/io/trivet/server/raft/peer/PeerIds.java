package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.trivet.server.config.NodeConfig.Address;

/**
 * JRaft identifies members by their Raft addresses. It writes them into its log, its vote, its snapshots and its
 * messages, and reads them back, IPv6 addresses only with brackets.
 */
public final class PeerIds {
    private PeerIds() {}

    public static PeerId of(Address raft) {
        return new PeerId(raft.host().indexOf(':') < 0 ? raft.host() : "[" + raft.host() + "]", raft.port());
    }

    /** The reverse of {@link #of}. */
    public static Address address(PeerId member) {
        return new Address(host(member.getEndpoint()), member.getPort());
    }

    /** The host of a member, without brackets. */
    static String host(Endpoint member) {
        String host = member.getIp();
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
}
