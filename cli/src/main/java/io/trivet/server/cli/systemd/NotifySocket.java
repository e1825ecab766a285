package io.trivet.server.cli.systemd;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the messages of sd_notify(3). They are Unix datagrams, which the JDK lacks. Thread-safe, and never blocks. */
final class NotifySocket implements Consumer<String> {
    private static final Logger LOG = LoggerFactory.getLogger(NotifySocket.class);
    private static final String JNA_PATH = "jna.boot.library.path";

    // Linux's values, on x86-64 and ARM64
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;

    interface Libc extends Library {
        int socket(int domain, int type, int protocol) throws LastErrorException;

        NativeLong sendto(int socket, byte[] message, NativeLong length, int flags, byte[] address, int addressLength)
                throws LastErrorException;
    }

    private final Libc libc;
    private final int socket;
    private final byte[] address;
    private boolean isFailing;

    /** @param name a path, or an abstract name after {@code @} */
    NotifySocket(String name) {
        if (System.getProperty(JNA_PATH)
                == null) { // or JNA would unpack its library into the user's home: the data directory
            System.setProperty(JNA_PATH, System.getProperty("java.library.path") + "/" + Platform.RESOURCE_PREFIX);
            System.setProperty("jna.tmpdir", System.getProperty("java.io.tmpdir"));
        }
        libc = Native.load(Libc.class);
        socket = libc.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        address = address(name);
    }

    /** Encodes a name as a {@code struct sockaddr_un}. */
    static byte[] address(String name) {
        byte[] path = name.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Short.BYTES + path.length)
                .order(ByteOrder.nativeOrder())
                .putShort(AF_UNIX)
                .put(path)
                .array();
    }

    /** Drops the message if systemd's queue is full. */
    @Override
    public synchronized void accept(String message) {
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        try {
            libc.sendto(socket, bytes, new NativeLong(bytes.length), MSG_DONTWAIT, address, address.length);
            isFailing = false;
        } catch (LastErrorException e) {
            if (!isFailing) {
                LOG.warn("cannot notify systemd: {}", e.getMessage());
            }
            isFailing = true;
        }
    }
}
