package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.Status;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.cli.Main;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.raft.jraft.JRaftNode;
import io.trivet.statemachine.Store;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Nodes in this JVM, and their one Java client. The <i>veterans</i> run for the whole time. A further member comes and goes. */
final class Cluster {
    static final String ROOT_TOKEN = ClusterSpec.ROOT_TOKEN;

    /** The caches are small, so that they are full before the first census. */
    private static final List<String> SETTINGS = List.of(
            "raft.election_timeout=10s",
            "limits.default_timeout=60s",
            "http.idle_timeout=1h", // raw clients acknowledge no ping during a census
            "auth.root_token=" + ROOT_TOKEN,
            "storage.row_cache=1MiB",
            "storage.value_cache=1MiB",
            "storage.block_cache=1MiB");

    private final Path directory;
    private final List<String> veteranIds;
    private final Function<Path, List<String>> settings;
    private final EmbeddedCluster veterans;
    private final TrivetClient client;
    private Optional<Node> guest = Optional.empty();
    private int guests;

    /** @param settings of the node with a directory */
    Cluster(Path directory, List<String> veteranIds, Function<Path, List<String>> settings) throws Exception {
        this.directory = directory;
        this.veteranIds = veteranIds;
        this.settings = settings;
        veterans = embedded();
        restart();
        client = TrivetClient.builder(veterans().stream()
                        .map(node -> node.endpoint().toString())
                        .toArray(String[]::new))
                .token(ROOT_TOKEN)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private EmbeddedCluster embedded() {
        return new EmbeddedCluster(
                "aging", id -> directory.resolve(id).resolve("data"), FreePorts::one, Host.sharing(4));
    }

    private Node start(EmbeddedCluster in, String id, List<String> members) throws IOException {
        List<String> all = new ArrayList<>(SETTINGS);
        all.addAll(settings.apply(Files.createDirectories(directory.resolve(id))));
        return in.start(in.configure(id, members, all));
    }

    void restart() throws IOException {
        veterans.close();
        for (String id : veteranIds) {
            start(veterans, id, veteranIds);
        }
        veterans.awaitSettled();
    }

    TrivetClient client() {
        return client;
    }

    List<Node> veterans() {
        return List.copyOf(veterans.nodes().values());
    }

    Node first() {
        return veterans().get(0);
    }

    List<Node> nodes() {
        return Stream.concat(veterans().stream(), guest.stream()).toList();
    }

    boolean hasGuest() {
        return guest.isPresent();
    }

    /** Adds a member with a new ID and new addresses, and waits until it votes. */
    void addGuest() throws IOException {
        String id = "guest" + ++guests;
        EmbeddedCluster own = embedded(); // that of the veterans would remember each guest
        veteranIds.forEach(veteran -> own.move(veterans.member(veteran)));
        Member member = own.member(id);
        operate(() ->
                client.addMember(id, member.raft().toString(), member.http().toString()));
        guest = Optional.of(
                start(own, id, Stream.concat(veteranIds.stream(), Stream.of(id)).toList()));
        own.awaitReady();
        operate(() -> client.promoteMember(id));
    }

    void removeGuest() throws IOException {
        if (guest.isPresent()) {
            String id = guest.get().config().nodeId();
            operate(() -> client.removeMember(id));
            guest.get().close();
            guest = Optional.empty();
            LocalCluster.deleteTree(directory.resolve(id));
        }
    }

    void transferTo(Node node) {
        operate(() -> client.transferLeadership(node.config().nodeId()));
        veterans.await("the new leader", node::isLeader);
    }

    /** Repeats a call that is refused because the previous change has not ended yet. */
    private static void operate(Runnable call) {
        Poll.until("the cluster accepts a change", () -> {
            try {
                call.run();
                return true;
            } catch (TrivetException e) {
                if (e.status() != 503 && !"change_under_way".equals(e.code())) {
                    throw e;
                }
                return false;
            }
        });
    }

    /** Takes a Raft snapshot of all that is applied. JRaft takes none while another runs, or before it has noted a new entry. */
    static void snapshot(Node node) {
        long applied = store(node).appliedIndex();
        JRaftNode raft = Internals.find(node, JRaftNode.class);
        Poll.until(() -> raft.appliedIndex() >= applied);
        Poll.until("a snapshot is taken", () -> {
            CompletableFuture<Status> done = new CompletableFuture<>();
            raft.snapshot(done::complete);
            return done.join().isOk();
        });
    }

    static Store store(Node node) {
        return Internals.find(node, Store.class);
    }

    Path backup() throws IOException {
        Path file = directory.resolve("backup.trivet");
        try (OutputStream out = Files.newOutputStream(file)) {
            client.backup(out);
        }
        return file;
    }

    /** Restores the veterans from a backup. */
    void restore(Path backup, long bump) throws IOException {
        guest.ifPresent(Node::close);
        guest = Optional.empty();
        veterans.close();
        for (String id : veteranIds) {
            LocalCluster.deleteTree(directory.resolve(id).resolve("data"));
            trivet(
                    "restore",
                    backup.toString(),
                    "--config=" + veterans.configFile(id),
                    "--bump-revision=" + bump,
                    "--tokens=keep");
        }
        restart();
    }

    /** Runs a command, which must succeed. */
    static void trivet(String... arguments) {
        StringWriter output = new StringWriter();
        assertEquals(0, Main.run(new PrintWriter(output), new PrintWriter(output), arguments), output::toString);
    }
}
