package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.backup.Source;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The operations that the archiver needs from a node. Its {@code toString} names the node. Thread-safe. */
public interface Member {
    /**
     * Reads the log. Blocks for a few seconds at most.
     *
     * @param after empty for the end of the log
     */
    LogPage log(OptionalLong after, boolean isStale) throws MemberException;

    Source backup();

    /**
     * Reports up to when the archive is complete. Never blocks or throws.
     *
     * @param timeline null until the cluster is known to continue one
     * @param age null if the archive is not known to be restorable
     */
    void report(String incarnation, @Nullable TimelineId timeline, @Nullable Duration age);
}
