package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.Bucket.Item;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the bucket still has the objects that the latest point needs, and no other history. Only {@code verify}
 * finds silent corruption. Not thread-safe.
 */
final class BucketCheckTask {
    static final Duration EVERY = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration IDLE = Duration.ofMillis(250);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Item MISSING = new Item("", -1, Instant.EPOCH, "");

    /** Failed checks before an object counts as lost: a listing may lag, and a read may fail transiently. */
    private static final int ATTEMPTS = 4;

    private final Supplier<@Nullable TimelineSession> current;
    private final Bucket bucket;
    private final Clocks clocks;
    private @Nullable Upload suspect;
    private int attempts;

    BucketCheckTask(Supplier<@Nullable TimelineSession> current, Bucket bucket, Clocks clocks) {
        this.current = current;
        this.bucket = bucket;
        this.clocks = clocks;
    }

    Duration step() throws IOException {
        TimelineSession session = current.get();
        TimelineSession.Base base = session == null ? null : session.base();
        if (session == null || base == null || !session.needsInspection()) {
            return IDLE;
        }
        List<Upload> needed = new ArrayList<>(session.segments());
        needed.add(0, base.upload());
        Map<ObjectName, Item> listed = list(session, needed);
        for (int i = 0; i < needed.size(); i++) {
            Upload upload = needed.get(i);
            try {
                check(
                        upload,
                        listed.getOrDefault(upload.name(), MISSING),
                        base.isReadable(),
                        i == 0 || i == needed.size() - 1 || upload.equals(suspect));
            } catch (IOException e) {
                attempts = upload.equals(suspect) ? attempts + 1 : 1;
                suspect = upload;
                session.doubt();
                if (attempts < ATTEMPTS) {
                    return RETRY;
                }
                session.lost(upload);
                LOG.warn(
                        "the archive needs a new base, and earlier points may be lost: {}{}",
                        Loop.reason(e),
                        session.mayRepair()
                                ? ""
                                : "; after repeated losses, that waits up to an hour, or for a restart");
                return IDLE;
            }
        }
        suspect = null;
        session.inspected();
        return IDLE;
    }

    /** Lists the bases from the needed one on, and the log from the first day that is needed. */
    private Map<ObjectName, Item> list(TimelineSession session, List<Upload> needed) throws IOException {
        Map<ObjectName, Item> found = new HashMap<>();
        Instant first = clocks.now();
        for (Upload upload : needed) {
            found.put(upload.name(), MISSING);
            first = Collections.min(List.of(first, upload.name().end().time()));
        }
        Bucket.Listing listing = session.listing(found::replace);
        String log = session.id().prefix() + "log/";
        bucket.list(
                session.id().prefix() + "base/",
                ObjectName.basesFrom(session.id(), needed.get(0).name().after()),
                listing);
        bucket.list(log, ObjectName.day(session.id(), first), listing);
        return found;
    }

    private void check(Upload upload, Item item, boolean isReadable, boolean isProbed) throws IOException {
        if (item.equals(MISSING)) {
            throw new IOException(upload.name() + " is missing");
        } else if (item.bytes() != upload.bytes() || (isReadable && !upload.isUnchanged(bucket, item.version()))) {
            throw new IOException(upload.name() + " has changed since its upload");
        } else if (isReadable && isProbed) {
            bucket.probe(item.name());
        }
    }
}
