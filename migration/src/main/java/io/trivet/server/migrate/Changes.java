package io.trivet.server.migrate;

import io.trivet.etcd.Event;
import io.trivet.server.migrate.CallException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * etcd's changes, a whole revision at a time. For a watch that begins in the past, etcd loads all changes since then at once. So one {@link
 * Watch} is kept as long as possible, and a new one begins only a few revisions back.
 */
final class Changes implements AutoCloseable {
    /** An etcd whose whole database is this small may be asked for more revisions. */
    private static final long SMALL_BYTES = 32 << 20;

    /** etcd loads the rest again for each 1,000 revisions that it sends, and its writes wait meanwhile. */
    private static final long MAX_REVISIONS_OF_SMALL = 10_000;

    private final Reads etcd;
    private @Nullable Watch watch;

    Changes(Reads etcd) {
        this.etcd = etcd;
    }

    /** Begins after a revision that was among etcd's newest a moment ago. */
    void beginAfter(long revision) throws CallException, InterruptedException {
        close();
        watch = etcd.watch(revision + 1);
        if (!etcd.has(revision)) { // a compaction at the first revision of a watch may drop its deletions
            close();
            throw new CallException(Kind.COMPACTED, "etcd has compacted revision " + revision);
        }
    }

    /** Whether the open watch serves the revisions after one. It drops those before. */
    boolean hasAfter(long revision) {
        return watch != null && watch.keepFrom(revision + 1);
    }

    /** Must precede {@link #take} and {@link #poll} of the revisions after this one, and follow their failure. */
    void keepAfter(long revision) throws CallException, InterruptedException {
        if (hasAfter(revision)) {
            return;
        }
        long lag = etcd.revision() - revision;
        if (lag > Pages.ETCD_KEYS && (lag > MAX_REVISIONS_OF_SMALL || etcd.databaseBytes() > SMALL_BYTES)) {
            throw new CallException(
                    Kind.TOO_LARGE, "etcd is " + lag + " revisions ahead, and would have to load them all at once");
        }
        beginAfter(revision);
    }

    /** See {@link Watch#take}. */
    List<Event> take(long revision) throws CallException, InterruptedException {
        try {
            return Objects.requireNonNull(watch).take(revision);
        } catch (CallException e) {
            close();
            throw e;
        }
    }

    /** See {@link Watch#poll}. */
    List<Event> poll(long revision, Duration wait) throws CallException, InterruptedException {
        try {
            return Objects.requireNonNull(watch).poll(revision, wait);
        } catch (CallException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
