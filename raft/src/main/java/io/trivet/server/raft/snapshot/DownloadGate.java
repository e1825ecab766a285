package io.trivet.server.raft.snapshot;

import io.trivet.server.raft.peer.LoadingProgress;
import java.io.IOException;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the download of a snapshot whose rest does not fit on the disk, and keeps the reason for the node's status. The
 * reason holds until a download fits, or the node applies an entry: another leader may have the log that it lacks.
 *
 * <p>The thread of the download asks for space; any thread may read the reason.
 */
final class DownloadGate {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.DownloadGate");

    /** The download does not fit. */
    static final class NoSpaceException extends IOException {
        NoSpaceException(String shortage) {
            super(shortage);
        }
    }

    /**
     * Why a download waits.
     *
     * @param loading how much of it has arrived
     * @param appliedIndex this node's applied index when the download was refused
     */
    record Refusal(String shortage, LoadingProgress loading, long appliedIndex) {
        static final Refusal NONE = new Refusal("", LoadingProgress.NONE, -1);
    }

    private final BiFunction<LoadingProgress, Integer, String> space;
    private final LongSupplier appliedIndex;
    private volatile Refusal last = Refusal.NONE;

    /** @param space as {@link StorageSpace#downloadShortage} */
    DownloadGate(BiFunction<LoadingProgress, Integer, String> space, LongSupplier appliedIndex) {
        this.space = space;
        this.appliedIndex = appliedIndex;
    }

    /**
     * Throws unless the rest of a snapshot fits.
     *
     * @param files how many of its files have not arrived completely
     */
    void requireSpace(LoadingProgress loading, int files) throws NoSpaceException {
        String shortage = space.apply(loading, files);
        boolean waited = !refusal().shortage().isEmpty();
        if (shortage.isEmpty()) {
            last = Refusal.NONE;
            if (waited) {
                LOG.info("this node has space for the leader's snapshot now");
            }
            return;
        }
        if (!waited) {
            LOG.warn("this node waits for space: {}", shortage);
        }
        last = new Refusal(shortage, loading, appliedIndex.getAsLong());
        throw new NoSpaceException(shortage);
    }

    /** The current refusal; {@link Refusal#NONE} unless a download waits for space. */
    Refusal refusal() {
        Refusal known = last;
        return known.appliedIndex() == appliedIndex.getAsLong() ? known : Refusal.NONE;
    }
}
