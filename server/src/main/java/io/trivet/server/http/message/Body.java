package io.trivet.server.http.message;

import io.undertow.server.HttpServerExchange;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The content of a response. */
public sealed interface Body {
    long UNKNOWN = -1;

    /** The size in bytes for Content-Length; {@link #UNKNOWN} when it is not known in advance. */
    long length();

    /**
     * A body in memory.
     *
     * @param trailers headers sent after the body; HTTP/2 only
     */
    record Whole(byte[] bytes, Map<String, String> trailers) implements Body {
        @Override
        public long length() {
            return trailers.isEmpty() ? bytes.length : UNKNOWN; // Undertow sends no trailers if the length is known
        }
    }

    /**
     * A body that is produced part by part, each once the client has read the previous one. It needs no thread while it
     * waits for the client.
     *
     * @param parts produces the body
     * @param executor runs {@code parts}, which may wait for the disk
     * @param trailers headers sent after the body; HTTP/2 only
     */
    record InParts(Parts parts, Executor executor, Map<String, String> trailers) implements Body {
        @Override
        public long length() {
            return UNKNOWN;
        }
    }

    /**
     * Produces the content of a response, in parts of about {@link io.trivet.server.flow.FlowLimits#PART_BYTES}. Used
     * by one thread at a time.
     */
    interface Parts extends AutoCloseable {

        /**
         * Returns the next part, or null after the last one. A part is empty if some work has yielded nothing yet.
         *
         * @throws RuntimeException to abort the response, which the client notices
         */
        byte @Nullable [] next();

        /**
         * Makes {@link #next} return the previous part again, with the same bytes, so that the memory held for a client
         * that reads nothing can be released. Returns false if that is not possible.
         */
        default boolean rewind() {
            return false;
        }

        /** The memory that it keeps until the next part, such as the key at which that begins. */
        long positionBytes();

        /** Releases all resources, whether or not everything was sent. May be called more than once. */
        @Override
        default void close() {}
    }

    /**
     * A body that is sent as it is produced: a stream or a backup. Its sender terminates it when the client's token
     * expires or is revoked.
     *
     * @param sender starts sending, and must not block; eventually ends the exchange
     */
    record Pushed(Consumer<HttpServerExchange> sender) implements Body {
        @Override
        public long length() {
            return UNKNOWN;
        }
    }
}
