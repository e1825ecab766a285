package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the current timeline each hour, and deletes what has expired in it, oldest first. It never touches another timeline. It keeps the
 * newest base before the window, everything after that, and always two bases. One thread.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final int LEAST_BASES = 2;

    private final Supplier<@Nullable Session> current;
    private final Bucket bucket;
    private final Policy policy;
    private final Clocks clocks;

    Retention(Supplier<@Nullable Session> current, Bucket bucket, Policy policy, Clocks clocks) {
        this.current = current;
        this.bucket = bucket;
        this.policy = policy;
        this.clocks = clocks;
    }

    Duration step() throws IOException {
        Session session = current.get();
        if (session == null) {
            return IDLE;
        }
        Timeline listed = null;
        session.beginListing();
        try {
            listed = new Pass(session).run();
        } finally {
            session.endListing(listed);
        }
        return policy.baseEvery().compareTo(HOUR) < 0 ? policy.baseEvery() : HOUR;
    }

    private final class Pass {
        private final Timeline kept;
        private final Instant windowStart;
        private int deleted;

        /** Nothing is deleted after a failure, so that no hole opens. A write-once bucket refuses each time. */
        private @Nullable IOException refusal;

        /** The window ends with the timeline, so that a jump of this machine's clock expires nothing. */
        Pass(Session session) {
            Instant end = session.end();
            Duration keep = policy.keep();
            Instant now = clocks.now();
            this.kept = new Timeline(session.id());
            this.windowStart = keep == null || end == null ? Instant.MIN : (end.isBefore(now) ? end : now).minus(keep);
        }

        Timeline run() throws IOException {
            String prefix = kept.id().prefix();
            Map<ObjectName, Long> sizes = new LinkedHashMap<>();
            Timeline all = new Timeline(kept.id());
            list(prefix + "base/", (name, bytes) -> {
                sizes.put(name, bytes);
                all.add(name, bytes);
            });
            List<ObjectName> bases = all.bases();
            int before = (int) bases.stream().takeWhile(this::isBeforeWindow).count();
            int expired = Math.max(0, Math.min(before - 1, bases.size() - LEAST_BASES));
            for (int i = 0; i < bases.size(); i++) {
                keepUnless(i < expired, bases.get(i), sizes.getOrDefault(bases.get(i), 0L));
            }
            long oldest = bases.isEmpty() ? -1 : bases.get(expired).after();
            list(
                    prefix + "log/",
                    (name, bytes) -> keepUnless(name.end().index() <= oldest && isBeforeWindow(name), name, bytes));
            finish(prefix);
            return kept;
        }

        private void list(String prefix, ObjLongConsumer<ObjectName> listing) throws IOException {
            bucket.list(prefix, item -> {
                String text = item.name();
                long bytes = item.bytes();
                ObjectName name = ObjectName.parse(text);
                if (name != null) {
                    listing.accept(name, bytes);
                }
            });
        }

        private boolean isBeforeWindow(ObjectName name) {
            return !name.end().time().isAfter(windowStart);
        }

        private void keepUnless(boolean hasExpired, ObjectName name, long bytes) {
            if (hasExpired && refusal == null) {
                try {
                    bucket.delete(name.toString());
                    deleted++;
                    return;
                } catch (IOException e) {
                    refusal = e;
                }
            }
            if (policy.owns(name)) {
                kept.add(name, bytes);
            }
        }

        private void finish(String prefix) {
            if (deleted > 0) {
                LOG.info("deleted {} objects from before {}", deleted, windowStart);
            }
            if (refusal != null) {
                LOG.warn(
                        "cannot delete what has expired; use --keep forever for a write-once bucket: {}",
                        Loop.reason(refusal));
            }
            try {
                bucket.deleteAbandoned(prefix);
            } catch (IOException e) {
                LOG.warn("cannot delete interrupted uploads: {}", Loop.reason(e));
            }
        }
    }
}
