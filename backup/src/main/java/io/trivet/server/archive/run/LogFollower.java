package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.Fork;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster's log, and stays with one member for as long as that works. If no member continues the log, it
 * restarts at the end of the cluster's log: after a gap, or in another timeline. Only a response from a member with a
 * quorum can cause that. One thread runs it; any thread may ask for the session.
 */
final class LogFollower {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    /** Short enough, because even under the heaviest load a node keeps several seconds of its log. */
    private static final Duration POLL = Duration.ofMillis(500);

    /** How long other members get to continue the log, after one has reported that it cannot be continued. */
    static final Duration GRACE = Duration.ofSeconds(3);

    private final List<Member> members;
    private final Bucket bucket;
    private final Spool spool;
    private final WorkDirectory work;
    private final ArchiverPolicy policy;
    private final Clocks clocks;

    private volatile int current;
    private volatile @Nullable String incarnation;
    private volatile @Nullable LogWriter writer;

    /** When a member first reported that the log cannot be continued. Null while a member continues it. */
    private @Nullable Long brokenSince;

    private boolean isRolledBack;

    LogFollower(
            List<Member> members,
            Bucket bucket,
            Spool spool,
            WorkDirectory work,
            ArchiverPolicy policy,
            Clocks clocks) {
        this.members = members;
        this.bucket = bucket;
        this.spool = spool;
        this.work = work;
        this.policy = policy;
        this.clocks = clocks;
    }

    /** The current session. Null until the cluster and the bucket have responded. */
    @Nullable TimelineSession session() {
        LogWriter log = writer;
        return log == null ? null : log.session();
    }

    /** The cluster's incarnation, which is known before the bucket responds. Null until the cluster has responded. */
    @Nullable String incarnation() {
        return incarnation;
    }

    /** The list index of the member that responded last. */
    int current() {
        return current;
    }

    /** Reads one page, trying each member in turn if necessary. */
    Duration step() throws IOException {
        LogWriter log = writer;
        Duration poll = policy.interval().compareTo(POLL) < 0 ? policy.interval() : POLL;
        if (log != null && spool.isFull()) {
            return poll;
        }
        Map<Member, String> failures = new LinkedHashMap<>();
        if (log != null && !log.session().history().isForked()) {
            for (int i = 0; i < members.size(); i++, next()) {
                try {
                    LogPage page = follow(log, members.get(current));
                    if (page != null) {
                        return page.hasMore() ? Duration.ZERO : poll;
                    }
                } catch (MemberException e) {
                    failures.put(members.get(current), String.valueOf(e.getMessage()));
                } finally {
                    log.finishIfDue();
                }
            }
            if (brokenSince == null) {
                throw failure(failures);
            } else if (!clocks.hasPassed(GRACE, brokenSince)) {
                return poll;
            }
        }
        for (int i = 0; i < members.size(); i++, next()) {
            try {
                begin(members.get(current));
                return Duration.ZERO;
            } catch (MemberException e) {
                failures.put(members.get(current), String.valueOf(e.getMessage()));
            }
        }
        throw failure(failures);
    }

    private void next() {
        current = (current + 1) % members.size();
    }

    private static IOException failure(Map<Member, String> failures) {
        return new IOException(String.join("; ", failures.values()));
    }

    /**
     * Returns the page if it continues the log, or else null. A member without a quorum still serves the entries that
     * it has applied, but counts as failed. Those entries must never confirm the history, show that the archive has
     * caught up, or start a gap or a timeline.
     */
    private @Nullable LogPage follow(LogWriter log, Member member) throws IOException, MemberException {
        long requestedAt = clocks.nanoTime();
        Instant now = clocks.now();
        LogPage page;
        try {
            page = member.log(OptionalLong.of(log.scanned()), false);
        } catch (MemberException e) {
            if (e.kind() == MemberException.Kind.COMPACTED) {
                return broken(false);
            } else if (e.kind() == MemberException.Kind.NO_QUORUM) {
                followWithoutQuorum(log, member);
            }
            throw e;
        }
        if (!continues(log, page)) {
            return broken(isOf(log.session().id(), page) && page.previous() != null);
        }
        brokenSince = null;
        isRolledBack = false;
        // Uses the earlier of two clocks, so that one that runs ahead cannot claim completeness for the future.
        log.add(page, page.hasMore() ? null : (now.isBefore(page.time()) ? now : page.time()));
        log.session().history().confirmed(requestedAt, page.hasMore());
        if (!page.hasMore()) {
            log.session().caughtUp(log.position().index(), requestedAt);
        }
        return page;
    }

    private void followWithoutQuorum(LogWriter log, Member member) throws IOException {
        try {
            for (boolean hasMore = true; hasMore && !spool.isFull(); log.finishIfDue()) {
                LogPage page = member.log(OptionalLong.of(log.scanned()), true);
                hasMore = page.hasMore() && continues(log, page);
                if (continues(log, page)) {
                    log.add(page, null);
                }
            }
        } catch (MemberException e) {
            LOG.debug("{} gives nothing without a quorum: {}", member, e.getMessage());
        }
    }

    private static boolean continues(LogWriter log, LogPage page) {
        return isOf(log.session().id(), page) && follows(page, log.position());
    }

    /**
     * Whether a page directly follows an entry. A page that does not name its previous entry proves nothing: the
     * cluster may have been rolled back.
     */
    static boolean follows(LogPage page, Stamp stamp) {
        return page.previous() != null && previous(page).equals(stamp);
    }

    static boolean isOf(TimelineId timeline, LogPage page) {
        return timeline.cluster().equals(page.cluster())
                && timeline.incarnation().equals(page.incarnation());
    }

    static Stamp previous(LogPage page) {
        LogPage.Previous previous = Objects.requireNonNull(page.previous());
        return new Stamp(previous.index(), previous.term(), previous.wallMillis());
    }

    private @Nullable LogPage broken(boolean hasOtherHistory) {
        brokenSince = brokenSince == null ? clocks.nanoTime() : brokenSince;
        isRolledBack |= hasOtherHistory;
        return null;
    }

    private void begin(Member member) throws IOException, MemberException {
        LogPage head = member.log(OptionalLong.empty(), false);
        incarnation = head.incarnation();
        LogWriter old = writer;
        if (old != null) {
            old.finish();
        }
        if (old == null || !isOf(old.session().id(), head)) {
            Resumption found = Resumption.find(bucket, policy, member, head, null, 0);
            for (TimelineId passed : found.passed()) {
                record(new ForkFinder(bucket, passed, member, previous(head), null).claim(false), found);
            }
            resume(found);
        } else if (isRolledBack || old.session().history().isForked()) {
            leave(old.session(), member, head);
        } else {
            writer = new LogWriter(old.session(), previous(head), spool, work, policy, clocks);
            LOG.warn(
                    "no member has the log from index {} any more, so the archive has a gap until the next base",
                    old.position().index());
        }
        brokenSince = null;
        isRolledBack = false;
    }

    /**
     * Moves to another timeline. The fork is recorded before that timeline has an object, so a crash in between cannot
     * lose the record.
     */
    private void leave(TimelineSession left, Member member, LogPage head) throws IOException, MemberException {
        boolean isForked = left.history().isForked();
        boolean hasSeenRollback = !isForked && left.history().wasConfirmed();
        TimelineSession intact = left.history().wasConfirmed() && !isRolledBack ? left : null;
        ForkFinder.Claim claim = hasSeenRollback
                ? null
                : new ForkFinder(bucket, left.id(), member, previous(head), intact).claim(isForked);
        Resumption found = Resumption.find(bucket, policy, member, head, left, claim == null ? 0 : claim.last());
        record(claim, found);
        resume(found);
        if (claim == null) {
            LOG.warn(
                    "the cluster lacks writes that are archived in {}; were its nodes rolled back, or are they a copy?",
                    left.id());
        }
    }

    /** Another archiver whose cluster has the same last entry may have recorded the same fork. */
    private void record(ForkFinder.@Nullable Claim claim, Resumption successor) throws IOException {
        if (claim == null) {
            return;
        }
        Fork fork = claim.to(successor.timeline());
        if (!successor.forks().contains(fork)) {
            put(fork);
        }
        LOG.warn(
                "the timeline {} has forked, and this cluster continues in {}; does a copy of its machines archive there, or were they rolled back?",
                fork.timeline(),
                fork.successor());
    }

    private void put(Fork fork) throws IOException {
        Path file = work.newFile();
        try {
            Files.writeString(file, "A cluster has left this timeline for " + fork.successor() + ".\n");
            bucket.put(fork.toString(), file);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void resume(Resumption found) {
        Stamp end = found.end();
        LOG.info(
                "{} the timeline {} in {}, after index {}",
                end == null ? "beginning" : "resuming",
                found.timeline(),
                bucket,
                found.position().index());
        TimelineSession session = new TimelineSession(found.timeline(), clocks);
        writer = new LogWriter(session, found.position(), spool, work, policy, clocks);
        if (end != null) {
            session.history().listed(end, clocks.nanoTime());
        }
    }

    /** Reads one last page, and passes the open segment to the spool. No step may be running. */
    void finish() throws IOException {
        LogWriter log = writer;
        if (log == null) {
            return;
        }
        try {
            if (!spool.isFull()) {
                follow(log, members.get(current));
            }
        } catch (MemberException e) {
            LOG.debug("there is no last page: {}", e.getMessage());
        }
        log.finish();
    }
}
