package io.trivet.server.cli.transfer;

import org.jspecify.annotations.Nullable;

/** A reason to refuse a group of records, unless another part of the group settles it. Only the first record is kept. */
final class PendingRefusal {
    private final String reason;
    private @Nullable FileObject first;
    private boolean isSettled;

    PendingRefusal(String reason) {
        this.reason = reason;
    }

    void raise(FileObject record) {
        if (first == null) {
            first = record;
        }
    }

    void settle() {
        isSettled = true;
    }

    /** Ends the group, and begins the next. */
    void check() throws BadFileException {
        if (first != null && !isSettled) {
            throw first.wrong(reason);
        }
        first = null;
        isSettled = false;
    }
}
