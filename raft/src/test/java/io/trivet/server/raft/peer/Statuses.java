package io.trivet.server.raft.peer;

import java.time.Duration;
import java.util.Map;

/** What played members say of themselves. */
public final class Statuses {
    public static final Integrity INTACT = new Integrity(Integrity.Check.NONE, false, null);

    private Statuses() {}

    /** That of a member that receives no snapshot, and reports nothing about its disk or its lag. */
    public static MemberStatus of(
            Role role,
            long term,
            String leader,
            long applied,
            long committed,
            long revision,
            String version,
            int level,
            int clusterLevel,
            String shortage) {
        return new MemberStatus(
                role,
                term,
                leader,
                applied,
                committed,
                revision,
                version,
                level,
                clusterLevel,
                shortage,
                LoadingProgress.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                INTACT,
                MemberStatus.Candidacy.DEFAULT,
                false,
                MemberStatus.UNKNOWN_SPACE,
                RootToken.UNKNOWN);
    }

    /** That of a follower of {@code a} in the first term, which has applied all that it knows to be committed. */
    public static MemberStatus follower(
            long applied,
            String shortage,
            LoadingProgress loading,
            Map<String, Duration> behind,
            String fault,
            Duration syncTime,
            Integrity integrity) {
        return new MemberStatus(
                Role.FOLLOWER,
                1,
                "a",
                applied,
                applied,
                0,
                "",
                1,
                1,
                shortage,
                loading,
                behind,
                fault,
                syncTime,
                integrity,
                MemberStatus.Candidacy.DEFAULT,
                !fault.isEmpty() && !integrity.isCorrupt(),
                MemberStatus.UNKNOWN_SPACE,
                RootToken.UNKNOWN);
    }

    /** That of a healthy follower with this build and configuration. */
    public static MemberStatus reporting(int level, RootToken rootToken) {
        return new MemberStatus(
                Role.FOLLOWER,
                1,
                "a",
                1,
                1,
                0,
                "",
                level,
                1,
                "",
                LoadingProgress.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                INTACT,
                MemberStatus.Candidacy.DEFAULT,
                false,
                MemberStatus.UNKNOWN_SPACE,
                rootToken);
    }

    /** That of a healthy follower that reports its space. */
    public static MemberStatus withRoom(String shortage, Room room) {
        return new MemberStatus(
                Role.FOLLOWER,
                1,
                "a",
                1,
                1,
                0,
                "",
                1,
                1,
                shortage,
                LoadingProgress.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                INTACT,
                MemberStatus.Candidacy.DEFAULT,
                false,
                MemberStatus.UNKNOWN_SPACE,
                RootToken.ABSENT,
                room);
    }

    /** That of a follower that begins to load a snapshot. */
    public static MemberStatus loading(long applied, String shortage) {
        return follower(applied, shortage, new LoadingProgress(0, 100), Map.of(), "", Duration.ZERO, null);
    }
}
