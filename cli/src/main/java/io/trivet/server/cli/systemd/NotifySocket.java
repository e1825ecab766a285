package io.trivet.server.cli.systemd;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the messages of sd_notify(3). They are Unix datagrams, which the JDK lacks. Thread-safe, and never blocks. */
final class NotifySocket implements Consumer<String> {
    private static final Logger LOG = LoggerFactory.getLogger(NotifySocket.class);

    // Linux's values, on x86-64 and ARM64
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;

    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO = CALL_STATE.byteOffset(PathElement.groupElement("errno"));

    private final MethodHandle sendto = function(
            "sendto", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
    private final MemorySegment state = Arena.ofAuto().allocate(CALL_STATE);
    private final int socket;
    private final MemorySegment address;
    private boolean isFailing;

    /** @param name a path, or an abstract name after {@code @} */
    NotifySocket(String name) {
        MethodHandle open = function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        socket = (int) call(open, state, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        if (socket < 0) {
            throw new IllegalStateException("cannot open a socket to notify systemd: " + lastError());
        }
        address = Arena.ofAuto().allocateFrom(JAVA_BYTE, address(name));
    }

    @SuppressWarnings("restricted") // the launcher enables native access
    private static MethodHandle function(String name, FunctionDescriptor type) {
        Linker c = Linker.nativeLinker();
        return c.downcallHandle(c.defaultLookup().findOrThrow(name), type, Linker.Option.captureCallState("errno"));
    }

    @SuppressWarnings("restricted")
    private String lastError() {
        MethodHandle strerror = function("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));
        MemorySegment text = (MemorySegment) call(strerror, state, state.get(JAVA_INT, ERRNO));
        return text.reinterpret(Long.MAX_VALUE).getString(0);
    }

    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable e) { // a C function throws nothing
            throw new LinkageError(function.toString(), e);
        }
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
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocateFrom(JAVA_BYTE, message.getBytes(StandardCharsets.UTF_8));
            long sent = (long)
                    call(sendto, state, socket, text, text.byteSize(), MSG_DONTWAIT, address, (int) address.byteSize());
            if (sent < 0 && !isFailing) {
                LOG.warn("cannot notify systemd: {}", lastError());
            }
            isFailing = sent < 0;
        }
    }
}
