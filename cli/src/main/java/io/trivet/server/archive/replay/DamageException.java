package io.trivet.server.archive.replay;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.failure.ExitCode;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An object cannot be used. Another one may have the same entries. The message names the object and the cause. */
final class DamageException extends Exception {
    enum Kind {
        /** Retention may have deleted it since the listing. */
        MISSING,
        CORRUPT,
        /** No private key fits. */
        LOCKED,
        NEWER,
        /** Intact objects contradict each other, so no other object helps. */
        CONFLICT
    }

    private static final int MAX_NAMED = 3;

    private final Kind kind;

    DamageException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    DamageException(Kind kind, String message) {
        this(kind, message, null);
    }

    /** @param why a clause */
    static DamageException corrupt(ObjectName name, String why, @Nullable Throwable cause) {
        return new DamageException(Kind.CORRUPT, name + " is corrupt: " + why, cause);
    }

    static DamageException newer(ObjectName name, Throwable cause) {
        return new DamageException(
                Kind.NEWER,
                name + " has a newer format than this release reads; use the release that wrote it, or a later one",
                cause);
    }

    /** All alternatives have failed. It has the kind of the first. */
    static DamageException ofAll(List<DamageException> failures) {
        DamageException first = failures.get(0);
        String message = failures.stream()
                .filter(failure -> failure.kind != Kind.LOCKED || failure.equals(first))
                .limit(MAX_NAMED)
                .map(DamageException::text)
                .collect(Collectors.joining("; "));
        return new DamageException(first.kind, message, first);
    }

    Kind kind() {
        return kind;
    }

    String text() {
        return String.valueOf(getMessage());
    }

    ExitCode exitCode() {
        return kind == Kind.LOCKED ? ExitCode.CONFIGURATION : ExitCode.BACKUP;
    }
}
