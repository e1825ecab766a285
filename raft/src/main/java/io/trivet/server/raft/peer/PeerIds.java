package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.trivet.server.config.NodeConfig.Address;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
        return address(member.getEndpoint());
    }

    static Address address(Endpoint member) {
        String host = member.getIp();
        return new Address(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, member.getPort());
    }

    /** Null for JRaft's empty peer, and for null. */
    public static @Nullable Address orNull(@Nullable PeerId member) {
        return member == null || member.isEmpty() ? null : address(member);
    }

    public static List<Address> addresses(List<PeerId> members) {
        return members.stream().map(PeerIds::address).toList();
    }
}
