package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the end of the timeline's log with one request. This detects within seconds a copy of the cluster that archives
 * there, even while this cluster is idle or has no base. Not thread-safe.
 */
final class ForkPoll {
    private static final Duration EVERY = Duration.ofSeconds(10);

    private final Supplier<@Nullable TimelineSession> current;
    private final Bucket bucket;
    private final Duration pause;
    private final Clocks clocks;

    /** The session's tail at the last listing. A copy's segment may begin before the uploads since then. */
    private @Nullable Stamp seen;

    ForkPoll(Supplier<@Nullable TimelineSession> current, Bucket bucket, ArchiverPolicy policy, Clocks clocks) {
        this.current = current;
        this.bucket = bucket;
        this.pause = Collections.max(List.of(EVERY, policy.interval()));
        this.clocks = clocks;
    }

    Duration step() throws IOException {
        TimelineSession session = current.get();
        if (session != null) {
            Stamp tail = session.tail();
            Stamp from = seen != null && seen.index() < tail.index() ? seen : tail;
            Instant time = Collections.min(List.of(Instant.ofEpochMilli(from.wallMillis()), clocks.now()));
            bucket.list(
                    session.id().prefix() + "log/",
                    ObjectName.segmentsFrom(session.id(), time, from.index()),
                    session.listing((name, item) -> {}));
            seen = tail;
        }
        return pause;
    }
}
