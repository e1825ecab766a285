package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.age.Recipients;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has chosen.
 *
 * @param interval the least time between two segments that are not full
 * @param baseEvery the age at which a base gets a successor, if there were writes since
 * @param keep how far back points stay restorable; null for ever
 */
public record Policy(
        Recipients recipients,
        Duration interval,
        Duration baseEvery,
        @Nullable Duration keep) {

    ObjectName base(TimelineId timeline, Point end) {
        return ObjectName.ofBase(timeline, end, !recipients.isEmpty()).marked(recipients.fingerprint());
    }

    ObjectName segment(TimelineId timeline, long after, Point end) {
        return ObjectName.ofSegment(timeline, after, end, !recipients.isEmpty()).marked(recipients.fingerprint());
    }

    /** Whether an object is for these recipients. */
    boolean owns(ObjectName name) {
        return name.fingerprint().equals(recipients.fingerprint());
    }
}
