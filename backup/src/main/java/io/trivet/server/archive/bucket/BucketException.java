package io.trivet.server.archive.bucket;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A call to a {@link Bucket} has failed. The message is a whole sentence for the operator, which names the URL and the
 * cause.
 */
public final class BucketException extends IOException {
    /** The kind of cause. */
    public enum Kind {
        /** The object does not exist. */
        MISSING,
        /** The operator must intervene: the bucket does not exist, or the credentials or permissions are wrong. */
        REFUSED,
        /** The target does not respond, has failed or is full. This may be transient. */
        UNAVAILABLE
    }

    private final Kind kind;

    public BucketException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    static BucketException refused(String message) {
        return new BucketException(Kind.REFUSED, message, null);
    }

    public Kind kind() {
        return kind;
    }
}
