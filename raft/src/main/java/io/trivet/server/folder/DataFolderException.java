package io.trivet.server.folder;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The data folder must not be used, or cannot be. The message is all that the operator sees. */
public final class DataFolderException extends Exception {
    private final boolean isOfDisk;

    public DataFolderException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    private DataFolderException(String message, @Nullable Throwable cause, boolean isOfDisk) {
        super(message, cause);
        this.isOfDisk = isOfDisk;
    }

    /** @param what could not be done, as the first half of a sentence */
    static DataFolderException of(String what, IOException cause) {
        return new DataFolderException(what + ": " + Disk.reason(cause), cause, Disk.hasFailed(cause));
    }

    /** Whether the disk has failed or is full. Another attempt may work then. */
    public boolean isOfDisk() {
        return isOfDisk;
    }
}
