package io.trivet.bench.load.zookeeper;

import io.trivet.bench.cluster.ProcessGroup;
import io.trivet.bench.cluster.Target;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Mix;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.JavaProgram;
import io.trivet.torture.cluster.NodeAddress;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;

/**
 * Three ZooKeeper servers on free loopback ports, with the default settings: every write is synced. All clients of a
 * server share one session, as it pipelines their calls.
 */
public final class ZooKeeperTarget implements Target {

    private static final Duration START = Duration.ofSeconds(60);
    private static final int SESSION_MILLIS = 20_000;
    private static final int CLOSE_MILLIS = 1_000;
    private static final int SERVERS = 3;
    private static final Duration PROBE = Duration.ofSeconds(2);
    private static final String MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

    /** The value in ZooKeeper's own start script. */
    private static final String HEAP = "-Xmx1000m";

    private final ProcessGroup processes = new ProcessGroup("zookeeper");
    private final List<NodeAddress> clientSides = new ArrayList<>();
    private final Map<String, ZooKeeper> sessions = new HashMap<>();

    /** Starts the servers in an empty directory below {@code parent}; does not wait until they serve. */
    public ZooKeeperTarget(Path parent) {
        Unchecked.run(
                () -> start(ProcessGroup.emptyDirectory(parent, "zookeeper"), NodeAddress.onLoopback(2 * SERVERS)));
    }

    /** A server needs three ports. It gets both ports of one address, and the Raft port of another. */
    private void start(Path directory, List<NodeAddress> addresses) throws IOException {
        StringBuilder servers = new StringBuilder();
        for (int i = 0; i < SERVERS; i++) {
            NodeAddress first = addresses.get(i);
            clientSides.add(first);
            servers.append("server.").append(i + 1).append('=').append(first.raft());
            servers.append(':').append(addresses.get(SERVERS + i).raftPort()).append('\n');
        }
        for (int i = 0; i < SERVERS; i++) {
            NodeAddress self = addresses.get(i);
            Path data = Files.createDirectories(directory.resolve(self.id()));
            Files.writeString(data.resolve("myid"), Integer.toString(i + 1));
            Path config = directory.resolve(self.id() + ".cfg");
            Files.writeString(
                    config,
                    "tickTime=2000\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\ndataDir=" + data
                            + "\nclientPortAddress=" + self.host() + "\nclientPort=" + self.httpPort() + "\n"
                            + servers);
            List<String> command = JavaProgram.command(List.of(HEAP), MAIN, List.of(config.toString()));
            processes.start(self.id(), command, directory.resolve(self.id() + ".log"));
        }
    }

    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        return Map.of("native", (loop, client) -> new ZooKeeperConnection(loop, session(client), linearizable));
    }

    private ZooKeeper session(int client) {
        String server = clientSides.get(client % SERVERS).http().getAuthority();
        return sessions.computeIfAbsent(
                server, any -> Unchecked.get(() -> new ZooKeeper(server, SESSION_MILLIS, event -> {})));
    }

    @Override
    public void disconnect() {
        sessions.values().forEach(session -> Unchecked.get(() -> session.close(CLOSE_MILLIS)));
        sessions.clear();
    }

    /** ZooKeeper has no paginated lists, and its transactions do not compare revisions. */
    @Override
    public boolean supports(Mix mix) {
        return mix != Mix.LIST && mix != Mix.TXN;
    }

    @Override
    public Map<String, Long> processes() {
        return processes.pids();
    }

    @Override
    public void awaitReady() {
        for (NodeAddress server : clientSides) {
            Poll.until("ZooKeeper's " + server.id() + " serves", START, () -> serves(server));
        }
    }

    /** Probes with the only four-letter command that a server allows by default. */
    private static boolean serves(NodeAddress server) {
        try (Socket socket = new Socket(server.host(), server.httpPort())) {
            socket.setSoTimeout((int) PROBE.toMillis());
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.contains("Mode: ");
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}
