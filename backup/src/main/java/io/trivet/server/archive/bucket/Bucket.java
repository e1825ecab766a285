package io.trivet.server.archive.bucket;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Named objects below one URL, which {@code toString} returns. A name is relative to that URL, with slashes between its
 * parts. Every failure is a {@link BucketException}. Thread-safe; calls block, but never indefinitely.
 */
public interface Bucket extends AutoCloseable {
    /**
     * A listed object.
     *
     * @param modified by the bucket's clock
     * @param version changes with the content, a file's permissions and a transition to Glacier; it may also change without them
     */
    record Item(String name, long bytes, Instant modified, String version) {}

    /** Receives the objects of a listing. */
    @FunctionalInterface
    interface Listing {
        void accept(Item item) throws IOException;
    }

    /**
     * Stores a file under a new name, and returns the object's version. The object appears atomically, and is durable
     * on return. A failed call may be retried.
     */
    @CanIgnoreReturnValue
    String put(String name, Path file) throws IOException;

    /** Fails unless the start of an object can be read. */
    default void probe(String name) throws IOException {
        try (InputStream in = get(name)) {
            in.read();
        }
    }

    /** Reads an object. The stream fails rather than end early. */
    InputStream get(String name) throws IOException;

    /**
     * Lists objects in the order of their names, and holds only some of them in memory. The callback may delete the
     * objects that it has received. SeaweedFS orders each directory by itself, so it lists {@code a/} before
     * {@code a-b/}, unlike S3.
     *
     * @param prefix empty, or ends with a slash
     * @param from names before this may be omitted
     */
    void list(String prefix, String from, Listing listing) throws IOException;

    default void list(String prefix, Listing listing) throws IOException {
        list(prefix, "", listing);
    }

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    /**
     * Deletes what interrupted uploads have left below a prefix. Uploads that another process may still be working on
     * are kept.
     */
    void deleteAbandoned(String prefix) throws IOException;

    @Override
    void close();
}
