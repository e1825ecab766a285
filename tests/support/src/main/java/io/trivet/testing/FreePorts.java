package io.trivet.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports of the loopback address. None is handed out twice, because another test may be about to use its own, even
 * in another build on this machine. They are below the ephemeral range, so no outgoing connection takes one while its
 * node is down.
 */
public final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int USUAL_END = 32_768;
    private static final int END = firstEphemeral();

    /** A shared file: a port belongs to the process that has locked the byte at that offset. */
    private static final FileChannel LOCKS = openLocks();

    private FreePorts() {}

    public static int one() {
        return some(1).get(0);
    }

    public static List<Integer> some(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int i = FIRST; i < END && ports.size() < count; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            if (reserve(port).isPresent() && isFree(port)) { // held until the process exits
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IllegalStateException("the tests that run on this machine have all ports");
        }
        return ports;
    }

    /** Waits until no other test has claimed a fixed port, which must be below all free ones. */
    public static Closeable claim(int port) {
        return Poll.untilPresent("port " + port + " is free", Duration.ofMinutes(4), () -> reserve(port))::release;
    }

    private static Optional<FileLock> reserve(int port) {
        try {
            return Optional.ofNullable(LOCKS.tryLock(port, 1, false));
        } catch (OverlappingFileLockException e) {
            return Optional.empty(); // this process has it
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileChannel openLocks() {
        try {
            Path file =
                    Path.of(System.getProperty("java.io.tmpdir"), "trivet-ports-" + System.getProperty("user.name"));
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int firstEphemeral() {
        try {
            String range = Files.readAllLines(Path.of("/proc/sys/net/ipv4/ip_local_port_range"))
                    .get(0);
            int first = Integer.parseInt(range.split("\\s+", -1)[0]);
            return first > FIRST + 1_000 ? first : USUAL_END;
        } catch (IOException e) {
            return USUAL_END;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
