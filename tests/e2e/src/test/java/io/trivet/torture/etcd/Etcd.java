package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A real etcd with one member. Closing it kills it. */
record Etcd(URI address, Process process, ProcessBuilder launch) implements AutoCloseable {
    /** A busy machine needs longer than the 2 s that etcdctl gives a login, and the 5 s that it gives a command. */
    private static final List<String> ETCDCTL = List.of("etcdctl", "--dial-timeout=60s", "--command-timeout=60s");

    /** Starts one with its data in a folder, and waits until it serves. Skips the test if there is no etcd. */
    static Etcd start(Path folder) throws IOException {
        assumeTrue(EtcdCluster.installed(), "there is no etcd: apt-get install etcd-server etcd-client");
        List<Integer> ports = FreePorts.some(2);
        String client = "http://127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:" + ports.get(1);
        List<String> command = List.of(
                "etcd",
                "--bcrypt-cost=4", // the least; each call with a password takes a hash
                "--data-dir=" + folder.resolve("etcd"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        return start(
                URI.create(client),
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve("etcd.log").toFile())));
    }

    /** Starts it again, after {@link #kill9}. */
    Etcd again() throws IOException {
        return start(address, launch);
    }

    private static Etcd start(URI address, ProcessBuilder launch) throws IOException {
        Etcd etcd = new Etcd(address, launch.start(), launch);
        Poll.until("etcd serves", () -> isHealthy(address));
        return etcd;
    }

    /** Needs no user. */
    private static boolean isHealthy(URI address) {
        return Tool.of("curl", "-sf", address + "/health").exitCode() == 0;
    }

    /** The revision and all records, with their revisions, versions and leases. */
    static String content(URI address, String... options) {
        String[] command = Stream.concat(Stream.of("get", "--prefix", "", "-w", "json"), Stream.of(options))
                .toArray(String[]::new);
        return etcdctl(address, command).replaceAll("\"(cluster_id|member_id|raft_term)\":[0-9]+,?", "");
    }

    /** Runs a command of etcdctl on any server that speaks etcd's API, and returns what it prints. */
    static String etcdctl(URI address, String... command) {
        return run(address, command).checked().output();
    }

    /** Repeats a command until it succeeds. etcd times out after 7 s, and on a busy machine a large deletion takes longer. */
    static void repeat(URI address, String... command) {
        Poll.until("etcdctl " + command[0], () -> run(address, command).exitCode() == 0);
    }

    private static Tool run(URI address, String... command) {
        return Tool.run(Clusters.PATIENCE, Map.of("ETCDCTL_API", "3"), command(address.toString(), command));
    }

    /** The words of a command for etcdctl, to any servers that speak etcd's API. */
    static List<String> command(String endpoints, String... command) {
        List<String> words = new ArrayList<>(ETCDCTL);
        words.add("--endpoints=" + endpoints);
        words.addAll(List.of(command));
        return words;
    }

    /** Sends SIGKILL. */
    void kill9() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill9();
    }
}
