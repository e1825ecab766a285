package io.trivet.bench.cluster;

import io.trivet.bench.load.etcd.EtcdGateway;
import io.trivet.bench.load.generator.Connector;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.cluster.Namespaces;
import io.trivet.torture.cluster.NodeAddress;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Tool;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * etcd processes with default settings, for comparison. Needs {@code etcd} and {@code etcdctl} on the path. Closing it
 * kills them; so does this JVM's exit. Used by one thread.
 */
public final class EtcdCluster extends GrpcTarget implements FailingCluster {

    private static final List<String> COMMANDS = List.of("etcd", "etcdctl");
    private static final Duration START = Duration.ofSeconds(60);
    private static final String TOKEN = "trivet-comparison";
    private static final String QUOTA_BYTES = Long.toString(8L << 30);

    private final Path directory;
    private final HttpClient http = KvClient.httpClient(Runnable::run);
    private final List<NodeAddress> members;
    private final @Nullable Namespaces namespaces;
    private final @Nullable KubeadmCertificates tls;
    private final ProcessGroup processes = new ProcessGroup("etcd");
    private List<String> wrapper = List.of();

    private EtcdCluster(
            Path parent,
            String name,
            List<NodeAddress> members,
            @Nullable Namespaces namespaces,
            @Nullable KubeadmCertificates tls) {
        super(members.stream()
                .map(member -> URI.create(scheme(tls) + member.http().getAuthority()))
                .toList());
        this.directory = ProcessGroup.emptyDirectory(parent, name);
        this.members = members;
        this.namespaces = namespaces;
        this.tls = tls;
    }

    /** Whether etcd is installed on this machine. */
    public static boolean installed() {
        return COMMANDS.stream().allMatch(Tool::installed);
    }

    /** @throws IllegalStateException that says how to install etcd, if it is missing */
    public static void requireInstalled() {
        if (!installed()) {
            throw new IllegalStateException("etcd is not installed; apt-get install etcd-server etcd-client");
        }
    }

    /** Creates an empty directory below {@code parent} for members on free loopback ports; starts nothing. */
    public static EtcdCluster layOut(Path parent, String name, int members) {
        return new EtcdCluster(parent, name, NodeAddress.onLoopback(members), null, null);
    }

    /** Starts three members below {@code parent}; does not wait until they serve. */
    public static EtcdCluster start(Path parent) {
        return start(parent, 3, null);
    }

    /**
     * Starts members below {@code parent}; does not wait until they serve.
     *
     * @param tls the certificates that members require of clients and of each other; {@link #interfaces} cannot use them
     */
    public static EtcdCluster start(Path parent, int members, @Nullable KubeadmCertificates tls) {
        EtcdCluster cluster = new EtcdCluster(parent, "etcd", NodeAddress.onLoopback(members), null, tls);
        cluster.startAll();
        return cluster;
    }

    /** Starts three members, each in a network namespace if the machine permits it. {@link #isolate} needs that. */
    public static EtcdCluster startApart(Path parent) {
        return start(parent, 3, List.of(), Own.NETWORK.missing().isEmpty());
    }

    /**
     * Starts members below {@code parent}; does not wait until they serve.
     *
     * @param wrapper see {@link #wrap}
     * @param apart whether each member gets a network namespace
     */
    public static EtcdCluster start(Path parent, int count, List<String> wrapper, boolean apart) {
        Namespaces namespaces = apart ? Namespaces.create(count) : null;
        List<NodeAddress> members = namespaces == null ? NodeAddress.onLoopback(count) : namespaces.members();
        EtcdCluster cluster = new EtcdCluster(parent, "etcd", members, namespaces, null);
        cluster.wrap(wrapper);
        cluster.startAll();
        return cluster;
    }

    /** Sets a command that wraps each member's command line. The wrapper must keep the process id. */
    public void wrap(List<String> words) {
        wrapper = words;
    }

    /** Starts every member; does not wait until they serve. */
    public void startAll() {
        for (int member = 0; member < members.size(); member++) {
            start(member);
        }
    }

    @Override
    public void start(int number) {
        NodeAddress member = members.get(number);
        List<String> command = new ArrayList<>(namespaces == null ? List.of() : namespaces.prefix(number));
        command.addAll(wrapper);
        command.addAll(List.of("etcd", "--name", member.id()));
        command.addAll(List.of("--data-dir", data(member).toString()));
        command.addAll(List.of("--listen-client-urls", client(member), "--advertise-client-urls", client(member)));
        command.addAll(List.of("--listen-peer-urls", peer(member), "--initial-advertise-peer-urls", peer(member)));
        command.addAll(List.of("--initial-cluster", initialCluster(), "--initial-cluster-token", TOKEN));
        command.addAll(List.of("--initial-cluster-state", "new", "--quota-backend-bytes", QUOTA_BYTES));
        if (tls != null) {
            command.addAll(tls.etcdOptions());
        }
        processes.start(member.id(), command, directory.resolve(member.id() + ".log"));
    }

    @Override
    public ProcessHandle process(int number) {
        return processes.get(members.get(number).id());
    }

    @Override
    public void isolate(int member) {
        Objects.requireNonNull(namespaces).isolate(member);
    }

    @Override
    public void reconnect() {
        Objects.requireNonNull(namespaces).reconnect();
    }

    @Override
    public void delay(Duration roundTrip) {
        Objects.requireNonNull(namespaces).delayAll(roundTrip);
    }

    /** With the JSON gateway, each client has its own connection. */
    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        Map<String, Connector> interfaces = new LinkedHashMap<>();
        interfaces.put(GRPC, channels().connector(linearizable));
        interfaces.put("JSON", (loop, client) -> new EtcdGateway(loop, member(client), linearizable));
        return interfaces;
    }

    @Override
    public Map<String, Long> processes() {
        return processes.pids();
    }

    @Override
    public void awaitReady() {
        awaitHealthy(START);
    }

    /** Waits until every member reports that it is healthy, which requires a linearizable read. */
    public void awaitHealthy(Duration limit) {
        for (NodeAddress member : members) {
            KvClient probe = new KvClient(http, URI.create(client(member)));
            Poll.until(
                    "etcd's " + member.id() + " is healthy",
                    limit,
                    () -> probe.call("GET", "/health").ok());
        }
    }

    @Override
    public Duration save(Path file) {
        return etcdctl(List.of("--endpoints", member(0).toString(), "snapshot", "save", file.toString()));
    }

    @Override
    public Restored restore(Path file, Path parent) {
        EtcdCluster restored = layOut(parent, "etcd", 1);
        NodeAddress member = restored.members.get(0);
        List<String> words = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
        words.addAll(List.of(
                "--name", member.id(), "--data-dir", restored.data(member).toString()));
        words.addAll(List.of("--initial-cluster", restored.initialCluster(), "--initial-cluster-token", TOKEN));
        words.addAll(List.of("--initial-advertise-peer-urls", restored.peer(member)));
        Duration took = etcdctl(words);
        restored.startAll();
        return new Restored(restored, took);
    }

    @Override
    public void close() {
        processes.close();
        if (namespaces != null) {
            namespaces.close();
        }
    }

    private static Duration etcdctl(List<String> words) {
        List<String> command = new ArrayList<>(List.of("etcdctl"));
        command.addAll(words);
        return Tool.run(BACKUP_TIMEOUT, Map.of("ETCDCTL_API", "3"), command)
                .checked()
                .took();
    }

    private String initialCluster() {
        return members.stream().map(member -> member.id() + "=" + peer(member)).collect(Collectors.joining(","));
    }

    private Path data(NodeAddress member) {
        return directory.resolve(member.id() + ".etcd");
    }

    private String client(NodeAddress member) {
        return scheme(tls) + member.http().getAuthority();
    }

    private String peer(NodeAddress member) {
        return scheme(tls) + member.raft();
    }

    private static String scheme(@Nullable KubeadmCertificates tls) {
        return tls == null ? "http://" : "https://";
    }
}
