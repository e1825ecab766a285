package io.trivet.server.archive.run;

import org.jspecify.annotations.Nullable;

/** A member gives no page of its log. The message names the member and the cause. */
public final class MemberException extends Exception {
    enum Kind {
        /** It no longer has the entries. */
        COMPACTED,
        /** It responds, and may give what it has applied. */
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
