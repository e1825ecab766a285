package io.trivet.torture.cluster;

import io.trivet.testing.FreePorts;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One member of a cluster, and where it listens.
 *
 * @param raftHost the host as the other members know it
 */
public record NodeAddress(String id, String host, String raftHost, int raftPort, int httpPort) {

    static final String LOOPBACK = "127.0.0.1";

    NodeAddress(String id, String host, int raftPort, int httpPort) {
        this(id, host, host, raftPort, httpPort);
    }

    /** The addresses of {@code count} members, on free loopback ports. */
    public static List<NodeAddress> onLoopback(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> new NodeAddress("node" + i, LOOPBACK, FreePorts.one(), FreePorts.one()))
                .toList();
    }

    /** The address for the other members, {@code host:port}. */
    public String raft() {
        return raftHost + ":" + raftPort;
    }

    /** The address for clients. */
    public URI http() {
        return URI.create("http://" + host + ":" + httpPort);
    }
}
