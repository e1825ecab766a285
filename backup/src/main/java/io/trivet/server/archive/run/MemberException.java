package io.trivet.server.archive.run;

import org.jspecify.annotations.Nullable;

/** A member failed to return a page of its log. The message names the member and the cause. */
public final class MemberException extends Exception {
    enum Kind {
        /** The member has compacted the requested entries. */
        COMPACTED,
        /** The member responds but has no quorum. It may still serve the entries that it has applied. */
        NO_QUORUM,
        OTHER
    }

    private final Kind kind;

    MemberException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }
}
