package io.trivet.torture.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * The DNS of a cluster: a hosts file that its nodes' JVMs read for each lookup. As in pods, all members have the same Raft port, so a
 * wrong address leads to another member.
 */
public final class HostNames {
    private final Path file;
    private final List<NodeAddress> hosts;

    HostNames(Path file, List<NodeAddress> hosts) {
        this.file = file;
        this.hosts = hosts;
        correct();
    }

    /** Why nodes cannot have loopback addresses of their own; empty when they can. */
    static Optional<String> missing() {
        try {
            new ServerSocket(0, 1, InetAddress.getByName(loopback(1))).close();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot listen on " + loopback(1) + ": " + e.getMessage());
        }
    }

    private static String loopback(int node) {
        return "127.0.0." + (node + 1);
    }

    /** The members, with names in their Raft addresses. */
    List<NodeAddress> members() {
        return hosts.stream()
                .map(node -> new NodeAddress(node.id(), node.host(), name(node), port(), node.httpPort()))
                .toList();
    }

    /**
     * A copy of the spec with one node's settings. The node listens at its own address, even if its name resolves to
     * another.
     */
    ClusterSpec configure(ClusterSpec spec, int node) {
        return spec.with("raft.listen", address(node) + ":" + port()).withJavaOptions("-Djdk.net.hosts.file=" + file);
    }

    /** Resolves each node's name to the node that many places after it. */
    public void rotate(int places) {
        point(node -> (node + places) % hosts.size());
    }

    /** Resolves each name to its own node. */
    public void correct() {
        rotate(0);
    }

    /** @param target maps the position of a node to that of the node to which its name resolves */
    public void point(IntUnaryOperator target) {
        StringBuilder lines = new StringBuilder(NodeAddress.LOOPBACK + " localhost\n");
        for (int node = 0; node < hosts.size(); node++) {
            lines.append(address(target.applyAsInt(node)) + " " + name(hosts.get(node)) + "\n");
        }
        Path next = Path.of(file + ".next");
        Unchecked.run(() -> Files.move(Files.writeString(next, lines), file, StandardCopyOption.ATOMIC_MOVE));
    }

    private static String name(NodeAddress node) {
        return node.id() + ".trivet.test";
    }

    private String address(int node) {
        String host = hosts.get(node).host();
        return host.equals(NodeAddress.LOOPBACK) ? loopback(node) : host;
    }

    private int port() {
        return hosts.get(0).raftPort();
    }
}
