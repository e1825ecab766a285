package io.trivet.server.http.message;

import io.undertow.server.HttpServerExchange;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The content of an answer. */
public sealed interface Body {
    long UNKNOWN = -1;

    /** The size in bytes for Content-Length; {@link #UNKNOWN} when it is not known in advance. */
    long length();

    /**
     * A body in memory.
     *
     * @param trailers headers behind the body; for HTTP/2 alone
     */
    record Whole(byte[] bytes, Map<String, String> trailers) implements Body {
        @Override
        public long length() {
            return trailers.isEmpty() ? bytes.length : UNKNOWN; // Undertow sends no trailers behind a known length
        }
    }

    /**
     * A body that is made part by part, each once the client has taken the one before. It needs no thread while it waits for the client.
     *
     * @param parts makes it
     * @param executor runs that, which may wait for the disk
     * @param trailers headers behind the body; for HTTP/2 alone
     */
    record InParts(Parts parts, Executor executor, Map<String, String> trailers) implements Body {
        @Override
        public long length() {
            return UNKNOWN;
        }
    }

    /** Makes the content of a response, in parts of about {@link io.trivet.server.flow.FlowLimits#PART_BYTES}. Used by one thread at a time. */
    interface Parts extends AutoCloseable {

        /**
         * The next part; null behind the last.
         *
         * @throws RuntimeException to cut the answer off, which the client notices
         */
        byte @Nullable [] next();

        /**
         * Has {@link #next} make the last part once more, with the same bytes. So the memory of a client that reads nothing can be given to
         * others. Returns false where that is not possible.
         */
        default boolean back() {
            return false;
        }

        /** Gives back what it holds, whether all was sent or not. May be called more than once. */
        @Override
        default void close() {}
    }

    /**
     * A body that is sent as it comes about: a stream, or a backup. Its sender ends it when the client's token ends.
     *
     * @param sender starts to send it, and must not block; ends the exchange at last
     */
    record Pushed(Consumer<HttpServerExchange> sender) implements Body {
        @Override
        public long length() {
            return UNKNOWN;
        }
    }
}
