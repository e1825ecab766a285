package io.trivet.server.archive.bucket;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/**
 * Named objects below one URL, which {@code toString} gives. A name is relative to that URL, with slashes between its parts. Every failure
 * is a {@link BucketException}. Thread-safe; calls block, but none for ever.
 */
public interface Bucket extends AutoCloseable {
    /** Receives the objects of a listing. */
    @FunctionalInterface
    interface Listing {
        void accept(String name, long bytes) throws IOException;
    }

    /** Stores a file under a new name. The object appears whole or not at all, and is durable on return. A failed call may be repeated. */
    void put(String name, Path file) throws IOException;

    /** Reads an object. The stream fails rather than end early. */
    InputStream get(String name) throws IOException;

    /**
     * Lists objects in the order of their names, and holds only some of them in memory. The listing may delete what it has received.
     * SeaweedFS orders each directory by itself, so it lists {@code a/} before {@code a-b/}, unlike S3.
     *
     * @param prefix empty, or ends with a slash
     */
    void list(String prefix, Listing listing) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    /** Deletes what interrupted uploads have left below a prefix. Uploads that another process may still be working on stay. */
    void deleteAbandoned(String prefix) throws IOException;

    @Override
    void close();
}
