package io.trivet.torture.cluster;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One network namespace for each node. A pair of virtual interfaces connects each to one bridge in the namespace of
 * this process. So this process reaches all nodes, whatever packets they lose between each other. All names begin with
 * {@code tv} and the id of this process. The leftovers of processes that have exited are removed before new namespaces
 * are created.
 */
public final class Namespaces implements AutoCloseable {

    private static final Pattern NAME = Pattern.compile("tv(\\d+)-b?\\d+");
    private static final Path MOUNTED = Path.of("/run/netns");
    private static final Path INTERFACES = Path.of("/sys/class/net");
    private static final AtomicInteger COUNTER = new AtomicInteger();
    static final String DEVICE = "eth0";
    static final int RAFT_PORT = 7001;
    private static final int HTTP_PORT = 8001;
    private static final int OWN_HOST = 254;
    private static final int SUBNETS = 1 << 14;
    private static final AtomicInteger NEXT_SUBNET =
            new AtomicInteger((int) (ProcessHandle.current().pid() % SUBNETS));

    private final String bridge;
    private final List<String> names;
    private final String subnet;

    private Namespaces(String bridge, List<String> names, String subnet) {
        this.bridge = bridge;
        this.names = names;
        this.subnet = subnet;
    }

    /** Why there can be no namespaces; empty when there can. This creates one and drops packets in it. */
    static Optional<String> missing() {
        for (String command : List.of("ip", "nft")) {
            if (!Tool.installed(command)) {
                return Optional.of("there is no `" + command + "` on the path");
            }
        }
        try (Namespaces trial = create(1)) {
            trial.filter(0, List.of(Links.from(trial.host(0)) + Links.share(50)));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of("no network namespaces with a packet filter: " + e.getMessage());
        }
    }

    /** Creates namespaces for this many nodes, all connected to each other. */
    public static Namespaces create(int nodes) {
        removeLeftovers();
        List<String> names = Stream.generate(() -> name("")).limit(nodes).toList();
        Namespaces made = new Namespaces(name("b"), names, freeSubnet());
        try {
            made.build();
            return made;
        } catch (RuntimeException e) {
            made.close();
            throw e;
        }
    }

    /** The members, one in each namespace. */
    public List<NodeAddress> members() {
        List<NodeAddress> members = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            members.add(new NodeAddress("node" + (i + 1), host(i), RAFT_PORT, HTTP_PORT));
        }
        return members;
    }

    /** The beginning of a command line that runs in the namespace of a node. */
    public List<String> prefix(int node) {
        return List.of("ip", "netns", "exec", names.get(node));
    }

    /** The address of a node. */
    String host(int node) {
        return subnet + (node + 1);
    }

    /**
     * Replaces the packet filter of a node by one that drops the incoming packets that match these nftables
     * expressions.
     */
    void filter(int node, List<String> drops) {
        StringBuilder script = new StringBuilder("flush chain ip trivet input");
        drops.forEach(drop ->
                script.append("; add rule ip trivet input ").append(drop).append(" drop"));
        inside(node, "nft", script.toString());
    }

    /** Drops every packet between a node and the others. */
    public void isolate(int node) {
        List<String> others = new ArrayList<>();
        for (int other = 0; other < names.size(); other++) {
            if (other != node) {
                others.add(Links.from(host(other)));
                filter(other, List.of(Links.from(host(node))));
            }
        }
        filter(node, others);
    }

    /** Undoes {@link #isolate}. */
    public void reconnect() {
        for (int node = 0; node < names.size(); node++) {
            filter(node, List.of());
        }
    }

    /** Delays each packet between two nodes by half of the round trip. See {@link DelayLine#missing}. */
    public void delayAll(Duration roundTrip) {
        for (int node = 0; node < names.size(); node++) {
            List<String> others = new ArrayList<>(
                    IntStream.range(0, names.size()).mapToObj(this::host).toList());
            others.remove(node);
            DelayLine.install(this, node, others, roundTrip.dividedBy(2));
        }
    }

    /** Kills everything that still runs in the namespaces, and removes them. */
    @Override
    public void close() {
        names.stream().filter(name -> Files.exists(MOUNTED.resolve(name))).forEach(Namespaces::removeNamespace);
        if (Files.exists(INTERFACES.resolve(bridge))) {
            Tool.system("ip", "link", "del", bridge);
        }
    }

    private void build() {
        Tool.system("ip", "link", "add", bridge, "type", "bridge");
        Tool.system("ip", "addr", "add", subnet + OWN_HOST + "/24", "dev", bridge);
        Tool.system("ip", "link", "set", bridge, "up");
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            Tool.system("ip", "netns", "add", name);
            Tool.system("ip", "link", "add", name, "type", "veth", "peer", "name", DEVICE, "netns", name);
            Tool.system("ip", "link", "set", name, "master", bridge, "up");
            inside(i, "ip", "addr", "add", host(i) + "/24", "dev", DEVICE);
            inside(i, "ip", "link", "set", DEVICE, "up");
            inside(i, "ip", "link", "set", "lo", "up");
            inside(i, "nft", "add table ip trivet; add chain ip trivet input { type filter hook input priority 0; }");
        }
    }

    /** Runs a command in the namespace of a node, and returns what it prints. */
    String inside(int node, String... command) {
        List<String> words = new ArrayList<>(prefix(node));
        words.addAll(List.of(command));
        return Tool.system(words.toArray(String[]::new));
    }

    private static String name(String kind) {
        return "tv" + ProcessHandle.current().pid() + "-" + kind + COUNTER.incrementAndGet();
    }

    private static String freeSubnet() {
        List<String> used = Unchecked.get(NetworkInterface::networkInterfaces)
                .flatMap(NetworkInterface::inetAddresses)
                .map(InetAddress::getHostAddress)
                .toList();
        for (int i = 0; i < SUBNETS; i++) {
            int number = NEXT_SUBNET.getAndIncrement() % SUBNETS; // another test may soon use the earlier ones
            String subnet = "10." + (128 + number / 256) + "." + number % 256 + ".";
            if (used.stream().noneMatch(address -> address.startsWith(subnet))) {
                return subnet;
            }
        }
        throw new IllegalStateException("every private subnet from 10.128 on is in use");
    }

    private static void removeLeftovers() {
        leftOver(MOUNTED).forEach(Namespaces::removeNamespace);
        leftOver(INTERFACES).forEach(name -> Tool.system("ip", "link", "del", name));
    }

    private static boolean isLeftOver(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches()
                && ProcessHandle.of(Long.parseLong(matcher.group(1))).isEmpty();
    }

    /**
     * Removes a namespace together with its processes, which keep it alive, and its interfaces, which the kernel would
     * otherwise remove later.
     */
    private static void removeNamespace(String name) {
        Tool pids = Tool.run(Tool.SHORT, Map.of(), List.of("ip", "netns", "pids", name));
        pids.output()
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.trim())).stream())
                .forEach(ProcessHandle::destroyForcibly);
        if (Files.exists(INTERFACES.resolve(name))) {
            Tool.system("ip", "link", "del", name);
        }
        Tool.system("ip", "netns", "del", name);
    }

    private static Stream<String> leftOver(Path directory) {
        return Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of).filter(Namespaces::isLeftOver);
    }
}
