package io.trivet.server.service.watch;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.watch.WatchRequest.Start;

/**
 * Where a watch begins, in terms of the store's revisions.
 *
 * @param newest the newest revision at that moment
 * @param first the first revision to deliver
 * @param withState whether to first deliver the records that exist at the newest revision
 * @param isReset whether that is because the client cannot resume at its position
 * @param until the last revision to deliver
 */
record WatchStart(long newest, long first, boolean withState, boolean isReset, long until) {

    /**
     * @param firstChange the first revision at which the watch may begin
     * @throws FailureException when the first revision is compacted, in the future, or of another incarnation
     */
    static WatchStart of(WatchRequest request, long newest, long compacted, long firstChange) {
        long until = request.until() == WatchRequest.NOW ? newest : request.until();
        long first = switch (request.start()) {
            case NOW, FOREIGN -> newest + 1;
            case OLDEST -> compacted + 1;
            case AT, AT_ANY -> request.revision();
            case BEHIND -> request.revision() + 1;
        };
        boolean isUnknown = request.start() == Start.BEHIND && first > newest + 1;
        boolean isForeign = request.start() == Start.FOREIGN;
        if (request.withState() && (isForeign || isUnknown || first < firstChange)) {
            return new WatchStart(newest, newest + 1, true, true, until);
        } else if (isForeign) {
            throw new FailureException(
                    new Failure.Compacted(
                            compacted,
                            "the cluster was restored, taken over or replaced, so the watch cannot resume; read the records again"));
        } else if (isUnknown) {
            throw new FailureException(new Failure.Compacted(
                    compacted,
                    "revision " + request.revision() + " is above the newest, " + newest
                            + ": it was another cluster's, or this one's before a backup was restored"));
        } else if (first < firstChange) {
            throw compacted(first, compacted);
        } else if (first > newest + 1 && request.start() != Start.AT_ANY) {
            throw new FailureException(new Failure.Invalid(
                    "future_revision", "revision " + first + " is more than one above the newest, " + newest));
        }
        return new WatchStart(newest, first, request.withState() && request.start() == Start.NOW, false, until);
    }

    static FailureException compacted(long revision, long compactedRevision) {
        return new FailureException(new Failure.Compacted(
                compactedRevision,
                "the changes of revision " + revision + " are not known any more; the oldest that are, are those of "
                        + (compactedRevision + 1)));
    }
}
