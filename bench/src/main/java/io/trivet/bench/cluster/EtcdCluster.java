package io.trivet.bench.cluster;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.cluster.Namespaces;
import io.trivet.torture.cluster.NodeAddress;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Tool;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * etcd processes with default settings, for comparison. Needs {@code etcd} and {@code etcdctl} on the path.
 * Closing it kills them; so does the end of this JVM. Used by one thread.
 */
public final class EtcdCluster implements FailingCluster {

    private static final List<String> COMMANDS = List.of("etcd", "etcdctl");
    private static final Duration PROBE = Duration.ofSeconds(2);
    private static final Duration TOOL = Duration.ofMinutes(10);
    private static final String TOKEN = "trivet-comparison";
    private static final String QUOTA_BYTES = Long.toString(8L << 30);

    private final Path folder;
    private final HttpClient http = KvClient.httpClient(Runnable::run);
    private final List<NodeAddress> members;
    private final @Nullable Namespaces namespaces;
    private final @Nullable KubeadmCertificates tls;
    private final ProcessGroup processes = new ProcessGroup("etcd");
    private List<String> wrapper = List.of();

    private EtcdCluster(
            Path folder,
            List<NodeAddress> members,
            @Nullable Namespaces namespaces,
            @Nullable KubeadmCertificates tls) {
        this.folder = folder;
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
        return layOut(parent, name, members, null);
    }

    /** The same for members that require these certificates of clients and of each other. */
    public static EtcdCluster layOut(Path parent, String name, int members, @Nullable KubeadmCertificates tls) {
        return new EtcdCluster(ProcessGroup.emptyDirectory(parent, name), NodeAddress.onLoopback(members), null, tls);
    }

    /** Starts three members, each in a network namespace if the machine permits it. {@link #isolate} needs that. */
    public static EtcdCluster startApart(Path parent) {
        Path folder = ProcessGroup.emptyDirectory(parent, "etcd");
        Namespaces namespaces = Own.NETWORK.missing().isEmpty() ? Namespaces.create(3) : null;
        List<NodeAddress> members = namespaces == null ? NodeAddress.onLoopback(3) : namespaces.members();
        EtcdCluster cluster = new EtcdCluster(folder, members, namespaces, null);
        cluster.startAll();
        return cluster;
    }

    @Override
    public String name() {
        return "etcd";
    }

    /** Sets the words before the members' command lines. That program must keep the process id. */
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
        processes.start(member.id(), command, folder.resolve(member.id() + ".log"));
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
    public List<URI> endpoints() {
        return members.stream().map(member -> URI.create(client(member))).toList();
    }

    /** The ids of the running processes, by member. */
    public Map<String, Long> pids() {
        return processes.pids();
    }

    /** Waits until every member reports that it is healthy, which requires a linearizable read. */
    public void awaitHealthy(Duration limit) {
        for (NodeAddress member : members) {
            Poll.until("etcd's " + member.id() + " is healthy", limit, () -> healthy(member));
        }
    }

    /** {@code etcdctl snapshot save}. */
    public Tool save(Path file) {
        return etcdctl(List.of("--endpoints", client(members.get(0)), "snapshot", "save", file.toString()));
    }

    /** {@code etcdctl snapshot restore} into the folder of one member. */
    public Tool restore(Path file, int number) {
        NodeAddress member = members.get(number);
        List<String> words = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
        words.addAll(List.of("--name", member.id(), "--data-dir", data(member).toString()));
        words.addAll(List.of("--initial-cluster", initialCluster(), "--initial-cluster-token", TOKEN));
        words.addAll(List.of("--initial-advertise-peer-urls", peer(member)));
        return etcdctl(words);
    }

    @Override
    public void close() {
        processes.close();
        if (namespaces != null) {
            namespaces.close();
        }
    }

    private static Tool etcdctl(List<String> words) {
        List<String> command = new ArrayList<>(List.of("etcdctl"));
        command.addAll(words);
        return Tool.run(TOOL, Map.of("ETCDCTL_API", "3"), command).checked();
    }

    private boolean healthy(NodeAddress member) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(client(member) + "/health"))
                .timeout(PROBE)
                .build();
        return http.sendAsync(request, BodyHandlers.ofString())
                .handle((answer, failure) -> failure == null && answer.statusCode() == 200)
                .join();
    }

    private String initialCluster() {
        return members.stream().map(member -> member.id() + "=" + peer(member)).collect(Collectors.joining(","));
    }

    private Path data(NodeAddress member) {
        return folder.resolve(member.id() + ".etcd");
    }

    private String client(NodeAddress member) {
        return scheme() + member.http().getAuthority();
    }

    private String peer(NodeAddress member) {
        return scheme() + member.raft();
    }

    private String scheme() {
        return tls == null ? "http://" : "https://";
    }
}
