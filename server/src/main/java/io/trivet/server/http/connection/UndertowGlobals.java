package io.trivet.server.http.connection;

import io.undertow.protocols.http2.Http2Channel;
import java.lang.invoke.MethodHandles;
import java.util.Properties;

/**
 * Applies the setting that Undertow takes only from a system property. Undertow reads it once, so the host
 * application's value is restored afterwards.
 */
final class UndertowGlobals {
    /** Caps {@code MAX_HEADER_SIZE} over HTTP/2, by default at 20,000 bytes. This is above any limit that a node can have. */
    private static final int MAX_HTTP2_HEADER_BYTES = 1 << 20;

    static {
        Properties properties = System.getProperties();
        String name = Http2Channel.HTTP2_MAX_HEADER_SIZE_PROPERTY;
        Object before = properties.put(name, Integer.toString(MAX_HTTP2_HEADER_BYTES));
        try {
            MethodHandles.lookup().ensureInitialized(Http2Channel.class);
        } catch (IllegalAccessException e) {
            throw new AssertionError("the class is public", e);
        } finally {
            properties.compute(name, (same, ours) -> before);
        }
    }

    private UndertowGlobals() {}

    /** Must be called before Undertow's HTTP/2 is used. */
    static void load() {
        // initializing this class does it
    }
}
