package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The timeline in which an archiver goes on, and the entry after which it does.
 *
 * @param end of the furthest object for any recipients; null in a new timeline
 */
record Resumption(
        TimelineId timeline, Stamp position, @Nullable Stamp end) {
    /** A cluster and its copy leave a timeline at the same time, and must not meet in the next. */
    private static final int FORK_NUMBERS = 50;

    /**
     * Prefers a timeline whose end the cluster has. Otherwise a new archiver tries the only one, but does not guess among several.
     *
     * @param head begins at the cluster's last entry
     * @param left has entries that the cluster lacks; null if there was no session in this incarnation
     */
    static Resumption find(Bucket bucket, Policy policy, Member member, LogPage head, @Nullable Session left)
            throws IOException, MemberException {
        NavigableMap<Integer, Point> ends = new TreeMap<>();
        Map<Integer, Point> ownEnds = new HashMap<>();

        int least = left == null ? 1 : left.id().number() + 1;
        bucket.list(TimelineId.prefix(head.cluster()), ObjectName.listing((name, item) -> {
            int number = name.timeline().number();
            if (Follower.isOf(name.timeline(), head) && number >= least) {
                ends.merge(number, name.end(), Point::max);
                if (policy.owns(name)) {
                    ownEnds.merge(number, name.end(), Point::max);
                }
            }
        }));
        Stamp last = Follower.previous(head);
        int number = ends.isEmpty() ? least : ends.lastKey() + 1;
        if (left == null && ends.size() == 1) {
            number = ends.firstKey();
        } else if (left != null && left.history().isForked()) {
            number += new SplittableRandom(last.wallMillis() + number).nextInt(FORK_NUMBERS);
        }
        for (Map.Entry<Integer, Point> end : ends.descendingMap().entrySet()) {
            if (has(member, end.getValue().stamp())) {
                number = end.getKey();
                break;
            }
        }
        TimelineId timeline = new TimelineId(head.cluster(), head.incarnation(), number);
        Point end = ends.get(number);
        return end == null
                ? new Resumption(timeline, last, null)
                : new Resumption(timeline, ownEnds.getOrDefault(number, end).stamp(), end.stamp());
    }

    private static boolean has(Member member, Stamp stamp) throws MemberException {
        try {
            LogPage page = member.log(OptionalLong.of(stamp.index()), false);
            return Follower.follows(page, stamp);
        } catch (MemberException e) {
            if (e.kind() == MemberException.Kind.COMPACTED) {
                return false;
            }
            throw e;
        }
    }
}
