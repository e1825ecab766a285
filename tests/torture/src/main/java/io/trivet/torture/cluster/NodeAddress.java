package io.trivet.torture.cluster;

import java.net.URI;

/** One member of a cluster, and where it listens. */
public record NodeAddress(String id, String host, int raftPort, int httpPort) {

    static final String LOOPBACK = "127.0.0.1";

    /** The address for the other members, {@code host:port}. */
    public String raft() {
        return host + ":" + raftPort;
    }

    /** The address for clients. */
    public URI http() {
        return URI.create("http://" + host + ":" + httpPort);
    }
}
