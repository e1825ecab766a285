package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.backup.Source;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What the archiver needs of a node, which {@code toString} names. Thread-safe. */
public interface Member {
    /**
     * Reads the log. Blocks for a few seconds at most.
     *
     * @param after empty for the end of the log
     */
    LogPage log(OptionalLong after, boolean isStale) throws MemberException;

    Source backup();

    /**
     * Says up to when the archive is complete. Neither blocks nor fails.
     *
     * @param timeline null until the cluster is known to continue one
     * @param age null if it is not known to be restorable
     */
    void report(String incarnation, @Nullable TimelineId timeline, @Nullable Duration age);
}
