package io.trivet.server.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How the surviving members of a cluster have created their own {@link Incarnation}. They keep their logs, and the source
 * adds the entries with which the new cluster begins.
 *
 * @param time when it was decided
 * @param predecessors the ids of all incarnations that this one succeeds, the latest last
 * @param source the id of the member with the newest log
 * @param voters the ids of the members that vote from the beginning; the others are far behind, or too many
 * @param lost the ids of the members that are left out
 * @param removed the instances that must never take part again
 * @param committedIndex the source's log has the old cluster's committed entries up to here
 * @param revision the newest revision that both clusters are known to have
 * @param age how long before the takeover the data is known to have been up to date
 * @param term the term of the new cluster's first configuration; the entry before it has the previous term, and raises
 *     the revision
 * @param clusterMillis the cluster's time, which has kept advancing while the members had no leader; 0 in a takeover of
 *     0.5.0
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
    /** Every takeover raises the revision by at least this much. */
    public static final long MIN_BUMP = 1_000_000_000;

    /** An upper bound on the rate at which a cluster creates revisions. */
    static final long REVISIONS_PER_SECOND = 1_000_000;

    /** Keeps revisions far below 2^53, up to which JSON's numbers are exact, even if a clock is wrong. */
    private static final Duration MAX_AGE = Duration.ofDays(3650);

    public Takeover {
        predecessors = List.copyOf(predecessors);
        voters = List.copyOf(voters);
        lost = List.copyOf(lost);
        removed = List.copyOf(removed);
        reasons = Collections.unmodifiableMap(new TreeMap<>(reasons));
    }

    /**
     * How far the revision is raised: by more revisions than the old cluster can have created since the data was up to
     * date.
     */
    public long bump() {
        return MIN_BUMP + REVISIONS_PER_SECOND * Math.min(age.toSeconds(), MAX_AGE.toSeconds());
    }
}
