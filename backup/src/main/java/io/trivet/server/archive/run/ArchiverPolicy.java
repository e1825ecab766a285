package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.age.Recipients;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The operator's settings for the archiver.
 *
 * @param interval the minimum time between two segments that are not full
 * @param baseEvery the age of a base at which a new one is taken, if there were writes since
 * @param keep how far back points stay restorable; null to keep them for ever
 */
public record ArchiverPolicy(
        Recipients recipients,
        Duration interval,
        Duration baseEvery,
        @Nullable Duration keep) {

    ObjectName base(TimelineId timeline, Point end) {
        return ObjectName.ofBase(timeline, end, !recipients.isEmpty()).withRandomPrefix(recipients.fingerprint());
    }

    ObjectName segment(TimelineId timeline, long after, Point end) {
        return ObjectName.ofSegment(timeline, after, end, !recipients.isEmpty())
                .withRandomPrefix(recipients.fingerprint());
    }

    /** Whether an object was written for these recipients. */
    boolean owns(ObjectName name) {
        return name.fingerprint().equals(recipients.fingerprint());
    }
}
