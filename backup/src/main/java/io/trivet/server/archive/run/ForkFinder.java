package io.trivet.server.archive.run;

import io.trivet.server.archive.Fork;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * When a cluster does not continue a timeline, finds how much of the timeline is that cluster's history, and whether to
 * record a {@link Fork}. Single use, not thread-safe.
 *
 * <p>An archiver that finds another history while it follows its cluster has witnessed a fork. One that is starting can
 * only compare writers. If the writer of the last common entry has also archived what the cluster lacks, the cluster is
 * rolled back or an old copy, and the timeline stays that writer's. Otherwise a copy may have used the timeline while
 * this cluster's archiver was down.
 */
final class ForkFinder {
    /** The part of a timeline that is the leaving cluster's: a {@link Fork} whose successor is not chosen yet. */
    record Claim(TimelineId timeline, long proved, long last, String writer) {
        Fork to(TimelineId successor) {
            return new Fork(timeline, proved, last, writer, successor);
        }
    }

    /** At most this many ends of objects are compared with a member's log. */
    private static final int MAX_ENDS = 1024;

    private final Bucket bucket;
    private final TimelineId timeline;
    private final Member member;
    private final Stamp last;
    private final @Nullable TimelineSession session;

    /** The writers of the objects whose last entry the cluster lacks, or may lack. */
    private final Set<String> others = new HashSet<>();

    /** Up to this index, no entry is in an object that the cluster lacks or may lack. */
    private long limit = Long.MAX_VALUE;

    private boolean hasFork;

    /**
     * @param last the cluster's last entry
     * @param session the session that wrote the timeline; null unless the cluster still has all of its entries
     */
    ForkFinder(Bucket bucket, TimelineId timeline, Member member, Stamp last, @Nullable TimelineSession session) {
        this.bucket = bucket;
        this.timeline = timeline;
        this.member = member;
        this.last = last;
        this.session = session;
    }

    /** Returns what to record as a fork, or null if there is no fork. */
    @Nullable Claim claim(boolean isWitnessed) throws IOException, MemberException {
        NavigableMap<Long, List<ObjectName>> candidates = candidates();
        ObjectName own = lastOwn(candidates);
        if (!isWitnessed && (own == null || others.contains(own.writer()) || (others.isEmpty() && !hasFork))) {
            return null;
        }
        long end = own == null ? 0 : own.end().index();
        if (session != null) {
            return new Claim(timeline, end, last.index(), session.writer());
        } else if (own == null) {
            return new Claim(timeline, 0, 0, ObjectName.newWriter());
        }
        excludeRivals(own.writer(), candidates.headMap(end, true).values());
        return new Claim(timeline, Math.min(end, limit), end, own.writer());
    }

    /**
     * An object proves the earlier ones of its writer, but not those that other writers have stored beside them. Each
     * of these needs a proof of its own.
     *
     * @param ends the objects up to the proved one, in the order of their end index
     */
    private void excludeRivals(String writer, Collection<List<ObjectName>> ends) throws MemberException {
        List<ObjectName> names = ends.stream().flatMap(List::stream).toList();
        List<ObjectName> own =
                names.stream().filter(name -> name.writer().equals(writer)).toList();
        Set<Stamp> proved = own.stream().map(name -> name.end().stamp()).collect(Collectors.toSet());
        long start = own.stream().mapToLong(ObjectName::after).min().orElseThrow();
        for (ObjectName name : names) {
            if (name.end().index() > start
                    && !proved.contains(name.end().stamp())
                    && prove(name) != EntryEvidence.HAS) {
                exclude(name);
            }
        }
    }

    /**
     * The furthest object that is proved to be the cluster's, before any that is not. If several end with the same
     * entry, the first that archived it.
     */
    private @Nullable ObjectName lastOwn(NavigableMap<Long, List<ObjectName>> candidates) throws MemberException {
        for (List<ObjectName> names : candidates.descendingMap().values()) {
            List<ObjectName> own = new ArrayList<>();
            for (ObjectName name : names) {
                EntryEvidence evidence = name.end().index() > limit ? EntryEvidence.NONE : prove(name);
                if (evidence == EntryEvidence.HAS) {
                    own.add(name);
                } else if (evidence == EntryEvidence.LACKS) {
                    exclude(name);
                }
            }
            if (!own.isEmpty() && own.get(0).end().index() <= limit) {
                return Collections.min(
                        own,
                        Comparator.comparing(ObjectName::isBase)
                                .thenComparing(name -> name.end().time()));
            }
        }
        return null;
    }

    /**
     * The last objects that may be the cluster's, by their end index. The first of the two listings computes
     * {@code limit}.
     */
    private NavigableMap<Long, List<ObjectName>> candidates() throws IOException {
        bucket.list(
                timeline.prefix(),
                ObjectName.listing(
                        (name, item) -> {
                            if (isSuspect(name.end().stamp())) {
                                exclude(name);
                            }
                        },
                        fork -> hasFork = true));
        NavigableMap<Long, List<ObjectName>> ends = new TreeMap<>();
        bucket.list(timeline.prefix(), ObjectName.listing((name, item) -> {
            if (name.end().index() <= Math.min(limit, last.index())) {
                ends.computeIfAbsent(name.end().index(), index -> new ArrayList<>())
                        .add(name);
            }
            if (ends.size() > MAX_ENDS) {
                ends.pollFirstEntry();
            }
        }));
        return ends;
    }

    /**
     * Whether the cluster lacks, or may lack, an object's last entry. An object in a gap of the session may be a
     * copy's, even if the objects after the gap are not.
     */
    private boolean isSuspect(Stamp end) {
        return end.index() > last.index()
                || (session != null
                        && (session.history().contradicts(end)
                                || session.history().hasMissed(end.index())));
    }

    private EntryEvidence prove(ObjectName name) throws MemberException {
        Stamp end = name.end().stamp();
        return session != null && session.history().has(end) ? EntryEvidence.HAS : EntryEvidence.of(member, end);
    }

    private void exclude(ObjectName name) {
        others.add(name.writer());
        limit = Math.min(limit, Math.min(name.after(), name.end().index() - 1));
    }
}
