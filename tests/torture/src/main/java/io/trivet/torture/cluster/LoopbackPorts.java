package io.trivet.torture.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports of the loopback interface, below the range that the kernel uses for outgoing connections. So a client's
 * connection can never take the port of a node that is about to restart. Neither can another cluster: a port belongs to
 * the process that picked it until that ends.
 */
public final class LoopbackPorts {

    private static final Path EPHEMERAL = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int LOWEST = 12_000;
    private static final int USUAL_EPHEMERAL = 32_768;
    private static final int ATTEMPTS = 10_000;
    private static final FileChannel LOCKS = openLocks();

    private LoopbackPorts() {}

    /** This many members, each with two such ports. */
    public static List<NodeAddress> members(int count) {
        List<Integer> ports = pick(2 * count);
        List<NodeAddress> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(
                    new NodeAddress("node" + (i + 1), NodeAddress.LOOPBACK, ports.get(2 * i), ports.get(2 * i + 1)));
        }
        return members;
    }

    /** An address for a server that needs one port. */
    public static URI endpoint() {
        return members(1).get(0).http();
    }

    /** This many different free ports. */
    public static List<Integer> pick(int count) {
        Set<Integer> ports = new LinkedHashSet<>();
        int end = firstEphemeral();
        for (int i = 0; i < ATTEMPTS && ports.size() < count; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, end);
            if (reserve(port) && isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IllegalStateException("found only " + ports.size() + " of " + count + " free loopback ports");
        }
        return List.copyOf(ports);
    }

    /** Locks the byte of this port, in a file that {@code FreePorts} of the server's tests uses too. */
    private static boolean reserve(int port) {
        try {
            return LOCKS.tryLock(port, 1, false) != null;
        } catch (OverlappingFileLockException e) {
            return false; // this process has it
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileChannel openLocks() {
        Path file = Path.of(System.getProperty("java.io.tmpdir"), "trivet-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int firstEphemeral() {
        try {
            int first = Integer.parseInt(Files.readString(EPHEMERAL).trim().split("\\s+", -1)[0]);
            return first > LOWEST + 1_000 ? first : USUAL_EPHEMERAL;
        } catch (IOException e) {
            return USUAL_EPHEMERAL;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
