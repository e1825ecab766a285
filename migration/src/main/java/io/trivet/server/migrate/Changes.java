package io.trivet.server.migrate;

import io.trivet.etcd.Event;
import io.trivet.server.migrate.CallException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads etcd's changes, a whole revision at a time. For a watch that begins in the past, etcd loads all changes since
 * then at once. So one {@link Watch} is kept as long as possible, and a new one begins only a few revisions back.
 */
final class Changes implements AutoCloseable {
    /** If etcd's whole database is at most this size, a watch may begin further back. */
    private static final long SMALL_BYTES = 32 << 20;

    /**
     * How far back a watch of a small database may begin. For each 1,000 revisions that it sends, etcd loads the
     * remaining ones again, and blocks its writes meanwhile.
     */
    private static final long MAX_REVISIONS_OF_SMALL = 10_000;

    private final EtcdApiReads etcd;
    private @Nullable Watch watch;

    Changes(EtcdApiReads etcd) {
        this.etcd = etcd;
    }

    /** Opens a new watch after a revision, which must be one of etcd's most recent. */
    void beginAfter(long revision) throws CallException, InterruptedException {
        close();
        watch = etcd.watch(revision + 1);
        if (!etcd.has(revision)) { // a compaction at the first revision of a watch may drop its deletions
            close();
            throw new CallException(Kind.COMPACTED, "etcd has compacted revision " + revision);
        }
    }

    /** Whether the open watch can serve the revisions after this one. Makes it drop the earlier ones. */
    boolean hasAfter(long revision) {
        return watch != null && watch.keepFrom(revision + 1);
    }

    /**
     * Ensures that a watch serves the revisions after this one. Must be called before {@link #take} or {@link #poll} of
     * those revisions, and again after either has failed.
     */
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
