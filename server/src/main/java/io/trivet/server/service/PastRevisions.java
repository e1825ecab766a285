package io.trivet.server.service;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.storage.RevisionTimes;
import java.time.Instant;

/** Finds the revision that a read of the past asks for. */
final class PastRevisions {
    private PastRevisions() {}

    /**
     * The revision that the options name, or that the store had at their time; 0 for the present. May block.
     *
     * @throws FailureException when the store does not know that time
     */
    static long of(ReadOptions options, StoreAccess access) {
        return options.at() == null ? options.revision() : access.view(view -> of(options, view));
    }

    /** Like {@link #of(ReadOptions, StoreAccess)}, in a view that is open. */
    static long of(ReadOptions options, StoreView view) {
        Instant at = options.at();
        return at == null ? options.revision() : at(at, view);
    }

    private static long at(Instant time, StoreView view) {
        RevisionTimes.Moment oldest = view.oldestMoment();
        if (oldest == null) {
            throw FailureException.noLeader("the leader has not raised the cluster's level yet");
        }
        return view.revisionAt(time.toEpochMilli())
                .orElseThrow(() -> new FailureException(new Failure.Compacted(
                        view.state().compactedRevision(),
                        "the history does not reach back to " + time + "; it begins at "
                                + Instant.ofEpochMilli(oldest.millis()) + ", with revision " + oldest.revision())));
    }
}
