package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of finished segments, which wait in files to be uploaded in order. One thread adds them, and another uploads
 * them.
 */
final class Spool {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration IDLE = Duration.ofMillis(100);

    /** The spool's limit. Together with the open segment, that is about 64 MiB. */
    private static final long FULL_BYTES = 48 << 20;

    private record Waiting(TimelineSession session, ObjectName name, Path file, long bytes) {}

    private final Bucket bucket;
    private final Queue<Waiting> queue = new ConcurrentLinkedQueue<>();

    Spool(Bucket bucket) {
        this.bucket = bucket;
    }

    /** @param file is deleted after the upload */
    void add(TimelineSession session, ObjectName name, Path file) throws IOException {
        queue.add(new Waiting(session, name, file, Files.size(file)));
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean isFull() {
        return queue.stream().mapToLong(Waiting::bytes).sum() >= FULL_BYTES;
    }

    /** Uploads the oldest segment. */
    Duration step() throws IOException {
        Waiting next = queue.peek();
        if (next == null) {
            return IDLE;
        }
        if (Files.notExists(next.file())) {
            LOG.warn("{} was deleted before its upload, so the archive has a gap", next.file());
            next.session().skipTo(next.name().end().index());
        } else {
            next.session().uploaded(Upload.put(bucket, next.name(), next.file()));
        }
        queue.remove();
        Files.deleteIfExists(next.file());
        return Duration.ZERO;
    }
}
