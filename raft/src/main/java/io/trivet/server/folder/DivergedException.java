package io.trivet.server.folder;

/** This node has committed entries that its cluster's log lacks. The message says what to do. */
public final class DivergedException extends RuntimeException {

    public DivergedException(DataFolder folder) {
        super(folder.divergence(), null, false, false);
    }
}
