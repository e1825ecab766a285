package io.trivet.server.raft.peer;

/**
 * How much of its data a member has received, while the leader sends it a snapshot.
 *
 * @param loadedBytes what has arrived
 * @param totalBytes the size of the snapshot; 0 if none is being sent
 */
public record LoadingProgress(long loadedBytes, long totalBytes) {
    /** The value for a member that is not receiving a snapshot. */
    public static final LoadingProgress NONE = new LoadingProgress(0, 0);

    public LoadingProgress plus(long bytes) {
        return new LoadingProgress(loadedBytes + bytes, totalBytes);
    }

    /** A readable form, such as {@code 1200 of 3400 MiB}. */
    @Override
    public String toString() {
        return (loadedBytes >> 20) + " of " + (totalBytes >> 20) + " MiB";
    }
}
