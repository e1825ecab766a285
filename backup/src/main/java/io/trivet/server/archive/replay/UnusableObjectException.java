package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.failure.ExitCode;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object cannot be used. Another object may contain the same entries. The message names the object and the cause.
 */
final class UnusableObjectException extends Exception {
    enum Kind {
        /** The object does not exist. Retention may have deleted it since the listing. */
        MISSING,
        CORRUPT,
        /** None of the private keys can decrypt the object. */
        LOCKED,
        NEWER,
        /** The bucket works, but fails to return this object. */
        UNREADABLE,
        /** Intact objects contradict each other, so no other object helps. */
        CONFLICT
    }

    private static final int MAX_NAMED = 3;

    private final Kind kind;

    UnusableObjectException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    UnusableObjectException(Kind kind, String message) {
        this(kind, message, null);
    }

    /** @param why a clause that follows "is corrupt:" */
    static UnusableObjectException corrupt(ObjectName name, String why, @Nullable Throwable cause) {
        return new UnusableObjectException(Kind.CORRUPT, name + " is corrupt: " + why, cause);
    }

    static UnusableObjectException newer(ObjectName name, Throwable cause) {
        return new UnusableObjectException(
                Kind.NEWER,
                name + " has a newer format than this release reads; use the release that wrote it, or a later one",
                cause);
    }

    /**
     * Combines the failures of all alternatives. Objects for other keys are named last: those of a second archiver are
     * seldom the cause.
     */
    static UnusableObjectException ofAll(Collection<UnusableObjectException> failures) {
        List<UnusableObjectException> named = Stream.concat(
                        failures.stream()
                                .filter(failure -> failure.kind != Kind.LOCKED)
                                .limit(MAX_NAMED),
                        failures.stream()
                                .filter(failure -> failure.kind == Kind.LOCKED)
                                .limit(1))
                .toList();
        return new UnusableObjectException(
                named.get(0).kind,
                named.stream().map(UnusableObjectException::text).collect(Collectors.joining("; ")),
                named.get(0));
    }

    Kind kind() {
        return kind;
    }

    String text() {
        return String.valueOf(getMessage());
    }

    ExitCode exitCode() {
        if (getCause() instanceof UnusableObjectException first) {
            return first.exitCode();
        } else if (getCause() instanceof BucketException failure) {
            return ArchiveException.exitCode(failure.kind());
        }
        return kind == Kind.LOCKED ? ExitCode.CONFIGURATION : ExitCode.BACKUP;
    }
}
