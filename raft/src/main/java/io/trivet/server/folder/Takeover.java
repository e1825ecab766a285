package io.trivet.server.folder;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How the members that were left of a cluster have made a {@link Formation} of their own. They keep their logs, and the source adds the
 * entries with which the new cluster begins.
 *
 * @param time when it was decided
 * @param predecessors the ids of all formations that this one succeeds, the latest last
 * @param source the id of the member with the newest log
 * @param voters the ids of the members that vote from the beginning; the others are far behind, or too many
 * @param lost the ids of the members that are left out
 * @param removed the instances that must never take part again
 * @param committedIndex the source's log has the old cluster's committed entries up to here
 * @param revision the newest that both clusters are known to have
 * @param age how long before the takeover the data is known to have been up to date
 * @param term that of the new cluster's first configuration; the entry before it has the term before, and raises the revision
 * @param clusterMillis the cluster's time, which has gone on while the members had no leader; 0 in a takeover of 0.5.0
 * @param reasons what happened when each lost member was asked, by its id; empty in a takeover of 0.5.0
 */
public record Takeover(
        Instant time,
        List<String> predecessors,
        String source,
        List<String> voters,
        List<String> lost,
        List<String> removed,
        long committedIndex,
        long revision,
        Duration age,
        long term,
        long clusterMillis,
        Map<String, String> reasons) {
    /** Every takeover raises the revision by at least this. */
    public static final long LEAST_BUMP = 1_000_000_000;

    /** More than a cluster makes. */
    private static final long REVISIONS_PER_SECOND = 1_000_000;

    /** Keeps revisions far below 2^53, up to which JSON's numbers are exact, also if a clock is wrong. */
    private static final Duration MAX_AGE = Duration.ofDays(3650);

    public Takeover {
        predecessors = List.copyOf(predecessors);
        voters = List.copyOf(voters);
        lost = List.copyOf(lost);
        removed = List.copyOf(removed);
        reasons = Collections.unmodifiableMap(new TreeMap<>(reasons));
    }

    /** By how much the revision is raised: by more than the old cluster can have made since the data was up to date. */
    public long bump() {
        return LEAST_BUMP + REVISIONS_PER_SECOND * Math.min(age.toSeconds(), MAX_AGE.toSeconds());
    }
}
