package io.trivet.server.directory;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * What a restored member contributes to the first revision of its cluster. As in a {@link Takeover}, the revision rises by the age of
 * the data. Members are restored at different times, so the age is taken once, when they form the cluster. A later restore of the same
 * backup then starts above all that this cluster can have reached.
 *
 * @param revision the revision that is raised: the backup's, or the highest in its archive
 * @param dataTime when the backup's data is known to have been up to date
 * @param used the highest revision of the data directories that were here before; 0 for none
 * @param clock this member's wall clock, when it was last read
 */
public record AgeBump(long revision, Instant dataTime, long used, Instant clock) {
    /** Half the range in which JSON's numbers are exact. The rest is for takeovers and writes. */
    private static final long MAX_REVISION = 1L << 52;

    public AgeBump at(Instant now) {
        return new AgeBump(revision, dataTime, used, now);
    }

    /** The first revision by this member's clock. A clock that is a little behind the backup's only takes from the minimum bump. */
    private long byAge() {
        long ageMillis = clock.toEpochMilli() - dataTime.toEpochMilli();
        return revision + Takeover.MIN_BUMP + Takeover.REVISIONS_PER_SECOND / 1_000 * ageMillis;
    }

    /** Whether the clock gives an age. One that is out of range is not cut to fit: two restores would then get the same revision. */
    public boolean hasAge() {
        return byAge() > revision && byAge() <= MAX_REVISION;
    }

    /** The cluster starts above this revision, whatever the clocks show. */
    public long floor() {
        return Math.max(revision, used);
    }

    /**
     * Chooses the cluster's first revision, by the median of the clocks so that a single wrong one has no effect.
     *
     * @return empty if no member {@link #hasAge}
     */
    public static OptionalLong firstRevision(List<AgeBump> members) {
        long[] byAge = members.stream()
                .filter(AgeBump::hasAge)
                .mapToLong(AgeBump::byAge)
                .sorted()
                .toArray();
        long floor = members.stream().mapToLong(AgeBump::floor).max().orElse(0);
        // The margin is for the last writes, which the members' disks may lack.
        return byAge.length == 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(byAge[byAge.length / 2], floor + Takeover.REVISIONS_PER_SECOND));
    }

    /** Why a member that does not {@link #hasAge} cannot choose a revision, and what to do. */
    public String advice() {
        return "cannot tell the age of the backup, whose data is of " + dataTime
                + ": correct the clock or, if that time is wrong, restore all members with --move-aside and a --bump-revision"
                + " above the number of revisions made since";
    }
}
