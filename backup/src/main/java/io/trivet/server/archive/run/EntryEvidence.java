package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.Stamp;
import java.util.OptionalLong;

/** Whether a cluster has an entry, according to a member with a quorum. */
enum EntryEvidence {
    HAS,
    LACKS,
    /** Unknown, because the log is compacted at that index. */
    NONE;

    static EntryEvidence of(Member member, Stamp stamp) throws MemberException {
        try {
            LogPage page = member.log(OptionalLong.of(stamp.index()), false);
            if (page.previous() == null) {
                return NONE;
            }
            return LogFollower.follows(page, stamp) ? HAS : LACKS;
        } catch (MemberException e) {
            if (e.kind() == MemberException.Kind.COMPACTED) {
                return NONE;
            }
            throw e;
        }
    }
}
