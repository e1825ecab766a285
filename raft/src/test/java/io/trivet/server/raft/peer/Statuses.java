package io.trivet.server.raft.peer;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What played members say of themselves. */
public final class Statuses {
    private Statuses() {}

    /** That of a follower of {@code a} in the first term, which has applied all that it knows to be committed. */
    public static MemberStatus follower(
            long applied,
            String shortage,
            Loading loading,
            Map<String, Duration> behind,
            String fault,
            Duration syncTime,
            @Nullable Integrity integrity) {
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
                !fault.isEmpty() && !fault.startsWith(MemberStatus.CORRUPT),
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
                Loading.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                null,
                MemberStatus.Candidacy.DEFAULT,
                false,
                MemberStatus.UNKNOWN_SPACE,
                rootToken);
    }

    /** That of a follower that begins to load a snapshot. */
    public static MemberStatus loading(long applied, String shortage) {
        return follower(applied, shortage, new Loading(0, 100), Map.of(), "", Duration.ZERO, null);
    }
}
