package io.trivet.torture.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Delays the packets that a node sends to some hosts. Many kernels lack netem, so routes lead the packets to a TUN
 * device, and {@code delayline.c} forwards them. The program runs in the node's namespace, and exits with it.
 */
public final class DelayLine {

    private static final NativeLibrary PROGRAM = NativeLibrary.program("delayline");
    private static final Path TUN = Path.of("/dev/net/tun");
    private static final String DEVICE = "delay0";

    private DelayLine() {}

    /** Why this machine cannot delay packets, in one sentence; empty when it can. */
    public static Optional<String> missing() {
        return Own.NETWORK
                .missing()
                .or(() -> Files.isWritable(TUN) ? Optional.empty() : Optional.of("there is no " + TUN))
                .or(() -> Tool.installed("curl") ? Optional.empty() : Optional.of("there is no `curl` on the path"))
                .or(PROGRAM::missing);
    }

    /** @throws IllegalStateException with this problem and its reason, if something is {@link #missing} */
    public static void require(String problem) {
        missing().ifPresent(reason -> {
            throw new IllegalStateException(problem + ": " + reason);
        });
    }

    /** Delays a node's packets to these hosts. A node can have only one delay line. */
    static void install(Namespaces namespaces, int node, List<String> hosts, Duration delay) {
        String micros = Long.toString(TimeUnit.MICROSECONDS.convert(delay));
        namespaces.inside(node, PROGRAM.file().toString(), DEVICE, Namespaces.DEVICE, micros);
        // These hosts' packets arrive on another device than the route to them uses, so reverse path filtering must be
        // off.
        StringBuilder script = new StringBuilder("echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter");
        script.append("; ip link set " + DEVICE + " up");
        hosts.forEach(
                host -> script.append("; ip route add " + host + " dev " + DEVICE + " src " + namespaces.host(node)));
        namespaces.inside(node, "sh", "-ec", script.toString());
    }

    /** Ends a node's delay. The packets that it holds are lost. */
    static void remove(Namespaces namespaces, int node) {
        namespaces.inside(node, "ip", "link", "del", DEVICE);
    }
}
