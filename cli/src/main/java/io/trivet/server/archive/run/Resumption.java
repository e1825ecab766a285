package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Where an archiver goes on: at the end of the newest timeline of an incarnation. One thread. */
final class Resumption {
    private final Policy policy;
    private Timeline timeline;
    private @Nullable Point end;

    private Resumption(TimelineId least, Policy policy) {
        this.policy = policy;
        this.timeline = new Timeline(least);
    }

    /** @param least the timeline to begin, unless it or a later one of its incarnation exists */
    static Resumption find(Bucket bucket, TimelineId least, Policy policy) throws IOException {
        Resumption found = new Resumption(least, policy);
        bucket.list(TimelineId.prefix(least.cluster()), item -> {
            String text = item.name();
            long bytes = item.bytes();
            ObjectName name = ObjectName.parse(text);
            if (name != null && name.timeline().incarnation().equals(least.incarnation())) {
                found.add(name, bytes);
            }
        });
        return found;
    }

    private void add(ObjectName name, long bytes) {
        if (name.timeline().number() > timeline.id().number()) {
            timeline = new Timeline(name.timeline());
            end = null;
        }
        if (name.timeline().equals(timeline.id())) {
            end = end == null ? name.end() : end.max(name.end());
            if (policy.owns(name)) {
                timeline.add(name, bytes);
            }
        }
    }

    /** With only the objects that the policy {@linkplain Policy#owns owns}. */
    Timeline timeline() {
        return timeline;
    }

    /** Of the furthest object, whatever its recipients; null in a new timeline. */
    @Nullable Point end() {
        return end;
    }
}
