package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.Fork;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The timeline in which an archiver continues, and the entry after which it continues.
 *
 * @param end the end of the furthest object, for any recipients; null in a new timeline
 * @param passed if it begins a new timeline, those that it might have resumed
 * @param forks those that are recorded in the cluster's incarnation
 */
record Resumption(
        TimelineId timeline, Stamp position, @Nullable Stamp end, List<TimelineId> passed, List<Fork> forks) {
    /**
     * The range of the random offset for a timeline's number after a fork. A cluster and its copy leave a timeline at
     * the same time, and must not choose the same successor.
     */
    private static final int FORK_NUMBERS = 10_000;

    /**
     * Prefers the furthest timeline whose end the cluster has. Otherwise a new archiver tries the only timeline, but
     * does not guess among several. A timeline with a fork is never resumed.
     *
     * @param head the page that follows the cluster's last entry
     * @param left the session being left, whose timeline has entries that the cluster lacks; null if there was no
     *     session in this incarnation
     * @param claimed the index up to which a fork will add entries of the timeline being left to the one that is found,
     *     or 0. A timeline that ends earlier is not resumed: it may be that of a cluster that lacks those entries
     */
    static Resumption find(
            Bucket bucket,
            ArchiverPolicy policy,
            Member member,
            LogPage head,
            @Nullable TimelineSession left,
            long claimed)
            throws IOException, MemberException {
        NavigableMap<Integer, Point> ends = new TreeMap<>();
        Map<Integer, Point> ownEnds = new HashMap<>();
        List<Fork> forks = new ArrayList<>();

        int minNumber = left == null ? 1 : left.id().number() + 1;
        bucket.list(
                TimelineId.prefix(head.cluster()),
                ObjectName.listing(
                        (name, item) -> {
                            int number = name.timeline().number();
                            if (LogFollower.isOf(name.timeline(), head) && number >= minNumber) {
                                ends.merge(number, name.end(), Point::max);
                                if (policy.owns(name)) {
                                    ownEnds.merge(number, name.end(), Point::max);
                                }
                            }
                        },
                        forks::add));
        forks.removeIf(fork -> !LogFollower.isOf(fork.timeline(), head));
        Stamp last = LogFollower.previous(head);
        boolean isOnlyOne = left == null && ends.size() == 1 && forks.isEmpty();
        List<Map.Entry<Integer, Point>> furthestFirst =
                new ArrayList<>(ends.descendingMap().entrySet());
        furthestFirst.sort(Comparator.comparingLong(end -> -end.getValue().index()));
        for (Map.Entry<Integer, Point> found : furthestFirst) {
            TimelineId timeline = id(head, found.getKey());
            Stamp end = found.getValue().stamp();
            boolean mayResume = end.index() >= claimed && isOpen(timeline, end, last, forks);
            if (isOnlyOne || (mayResume && EntryEvidence.of(member, end) == EntryEvidence.HAS)) {
                return new Resumption(
                        timeline,
                        ownEnds.getOrDefault(found.getKey(), found.getValue()).stamp(),
                        end,
                        List.of(),
                        forks);
            }
        }
        int number = ends.isEmpty() ? minNumber : ends.lastKey() + 1;
        if (!forks.isEmpty() || (left != null && left.history().isForked())) {
            number += new SplittableRandom(last.wallMillis() + number).nextInt(FORK_NUMBERS);
        }
        return new Resumption(
                id(head, number),
                last,
                null,
                ends.keySet().stream().map(other -> id(head, other)).toList(),
                forks);
    }

    private static TimelineId id(LogPage head, int number) {
        return new TimelineId(head.cluster(), head.incarnation(), number);
    }

    /**
     * Whether this cluster may resume a timeline. The successor of an idle cluster ends with an entry that both sides
     * of the fork have. The side that has written since must not resume it.
     */
    private static boolean isOpen(TimelineId timeline, Stamp end, Stamp last, List<Fork> forks) {
        return forks.stream()
                .noneMatch(fork -> fork.timeline().equals(timeline)
                        || (fork.successor().equals(timeline)
                                && end.index() <= Fork.common(forks, fork.timeline())
                                && !end.equals(last)));
    }
}
