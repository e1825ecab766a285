package io.trivet.server.http.connection;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.Options;
import org.xnio.StreamConnection;

/**
 * TCP keep-alive probes, by which a node learns within three seconds that a client's machine has vanished without
 * closing its connections.
 */
final class KeepAlive {
    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);

    /**
     * The idle time and the interval in seconds, and how many probes may be lost. Not every system has these options.
     */
    static final Map<String, Integer> OPTIONS = Map.of("TCP_KEEPIDLE", 1, "TCP_KEEPINTERVAL", 1, "TCP_KEEPCOUNT", 2);

    private KeepAlive() {}

    /** Enables the probes, so that the connection is closed once the client's machine stops responding. */
    static void start(StreamConnection connection) {
        try {
            if (!Boolean.TRUE.equals(connection.getOption(Options.KEEP_ALIVE))) {
                SocketChannel socket = socket(connection);
                for (SocketOption<?> option : socket.supportedOptions()) {
                    Integer value = OPTIONS.get(option.name());
                    if (value != null) {
                        set(socket, option, value);
                    }
                }
                connection.setOption(Options.KEEP_ALIVE, true);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("a client's connection has no probes", e);
        }
    }

    private static <T> void set(SocketChannel socket, SocketOption<T> option, Object value) throws IOException {
        socket.setOption(option, option.type().cast(value));
    }

    /** Gets the socket by reflection: XNIO hides it, and has no options for how often TCP probes. */
    static SocketChannel socket(StreamConnection connection) {
        try {
            Method getChannel = connection.getClass().getDeclaredMethod("getChannel");
            getChannel.setAccessible(true);
            return (SocketChannel) getChannel.invoke(connection);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of XNIO has no such method", e);
        }
    }
}
