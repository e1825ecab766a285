package io.trivet.server.migrate;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.trivet.etcd.Event;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationPosition;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.RangeResponse;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.migrate.CallException.Kind;
import io.trivet.statemachine.storage.Migration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes the cluster equal to etcd, one {@link #step} at a time. */
final class Mirror implements AutoCloseable {
    private static final int STEP_REVISIONS = 2_000;
    private static final int STEP_DELETIONS = 1_000;

    /**
     * How many revisions the copy stays behind etcd. The copy completes with the first of them, so that a client that
     * has listed only part of the keys finds its revision compacted. The second is replicated as a change, so that a
     * watch can begin there.
     */
    private static final int LAG_REVISIONS = 2;

    private static final Duration IDLE = Duration.ofMillis(500);

    private final EtcdApiReads etcd;
    private final Target target;
    private final Steps steps;
    private final MigrationReport report;
    private final Changes changes;
    private boolean hasBegun;

    /** Whether the running copy began without records that have a lease. */
    private boolean hasEmptiedLeases;

    /** Another command has finished or aborted the migration. */
    static final class MigrationOverException extends Exception {
        /** The revision at which the migration was finished; 0 after an abort. */
        final long finishedAt;

        private MigrationOverException(long finishedAt) {
            this.finishedAt = finishedAt;
        }
    }

    Mirror(EtcdApiReads etcd, Target target, LeaseCopy leases, MigrationReport report) {
        this.etcd = etcd;
        this.target = target;
        this.steps = new Steps(etcd, target, leases);
        this.report = report;
        this.changes = new Changes(etcd);
    }

    /** Whether the cluster is known to have been closed for writes. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** How many steps the cluster has applied for this command. */
    long steps() {
        return steps.done();
    }

    /** See {@link Steps#revision}. */
    long revision() {
        return steps.revision();
    }

    /** Does a bounded piece of work. With nothing to do, it waits briefly for etcd's next change. */
    void step() throws CallException, MigrationOverException, InterruptedException {
        MigrationPosition here = steps.position();
        try {
            if (here == null) {
                resume();
            } else if (here.hasNextKey()) {
                copy(here);
            } else {
                follow(here);
            }
        } catch (CallException e) {
            MigrationPosition stuck = steps.position();
            resetPosition();
            if (e.isFinal() || e.kind() == Kind.UNAVAILABLE) {
                throw e;
            }
            Thread.sleep(IDLE.toMillis()); // another command may have the changes that this one lacks
            if (stuck != null && !target.status().getPosition().equals(stuck)) {
                return;
            } else if (e.kind() == Kind.LEASE_FULL) {
                emptyLeases(String.valueOf(e.getMessage()));
            } else {
                copyAgain(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Drops the cached position, so that the next step reads it from the cluster. */
    void resetPosition() {
        steps.setPosition(null);
    }

    /** Checks that this etcd can be copied into the cluster. Changes nothing in the cluster. */
    MigrationStatus check() throws CallException, MigrationOverException, InterruptedException {
        MigrationStatus status = target.status();
        long own = status.getPosition().getRevision();
        long theirs = etcd.revision(); // read second: another command may advance the copy
        if (!status.hasSource() && hasBegun) {
            throw new MigrationOverException(status.getFinishedAt());
        } else if (!status.hasSource() && status.getKeys() > 0) {
            throw CallException.refused("the cluster has records, " + status.getKeys()
                    + " of them, which trivet list shows; a migration needs a cluster without any");
        } else if (status.hasSource() && status.getSource() == Migration.ABORTED) {
            throw CallException.refused(
                    "a migration is being aborted; if no other command is doing that, migrate --abort ends it");
        } else if (status.hasSource() && status.getSource() != etcd.clusterId()) {
            throw CallException.refused("the cluster is copying another etcd, with the id "
                    + Long.toHexString(status.getSource()) + "; migrate --abort ends that");
        } else if (own > theirs) {
            throw CallException.refused(
                    "the cluster is at revision " + own + ", above etcd's " + theirs
                            + ", and revisions never go back; start it with empty data directories, or write to etcd until it is higher");
        }
        hasBegun |= status.hasSource();
        steps.setLimits(new RecordLimits(status.getMaxKeyBytes(), status.getMaxValueBytes()));
        return status;
    }

    private void resume() throws CallException, MigrationOverException, InterruptedException {
        MigrationStatus status = check();
        long own = status.getPosition().getRevision();
        if (status.hasSource() && (changes.hasAfter(own) || etcd.has(own))) {
            if (status.getPosition().hasNextKey() && !changes.hasAfter(own)) {
                report.expect(etcd.count(status.getPosition().getNextKey()));
            }
            steps.setPosition(status.getPosition());
            changes.keepAfter(own); // the next step may come after a comparison, when etcd is far ahead
            return;
        } else if (status.hasSource()) {
            report.say("etcd has compacted revision " + own + ": copying what differs");
        }
        long latest = etcd.newest();
        long revision = Math.max(Math.max(1, own), latest - LAG_REVISIONS);
        while (revision < latest && !etcd.has(revision)) {
            revision++;
        }
        begin(revision);
    }

    /**
     * Restarts the copy at etcd's newest revision, and skips the revisions in between. Equal records are not written
     * again.
     */
    void copyAgain(String reason) throws CallException, MigrationOverException, InterruptedException {
        report.say(reason + ": copying what differs");
        resetPosition();
        check();
        begin(etcd.newest());
    }

    /**
     * Recovers from a lease that exceeds its limit. It may have done so only in the past, or only together with records
     * that etcd has since deleted. So the copy restarts after deleting every record that has a lease. If a lease
     * exceeds the limit again, it really is too large now.
     */
    private void emptyLeases(String reason) throws CallException, MigrationOverException, InterruptedException {
        if (hasEmptiedLeases) {
            throw CallException.refused(reason + ": 100,000 records or 64 MiB; spread them over several leases");
        }
        copyAgain(reason);
        for (ByteString start = ByteString.EMPTY; start != null; ) {
            RangeResponse page = target.reads().page(start, null, 0);
            List<KeyValue> deletions = page.getKvsList().stream()
                    .filter(record -> record.getLease() != 0)
                    .map(record -> KeyValue.newBuilder().setKey(record.getKey()).build())
                    .toList();
            for (List<KeyValue> step : Lists.partition(deletions, STEP_DELETIONS)) {
                MigrationPosition here = steps.position();
                if (here == null || !steps.sendCopy(here, here, step)) {
                    return;
                }
            }
            start = Pages.next(page);
        }
        hasEmptiedLeases = steps.position() != null;
    }

    private void begin(long revision) throws CallException, InterruptedException {
        changes.beginAfter(
                revision); // before a busy etcd is far ahead; the watch then gets all revisions despite compaction
        report.expect(etcd.count(ByteString.EMPTY));
        hasEmptiedLeases = false;
        boolean isDone =
                steps.send(MigrationRequest.newBuilder().setBegin(revision), List.of(), at(revision, ByteString.EMPTY));
        if (isDone && !hasBegun) {
            report.say("the cluster takes no writes until the migration is finished");
            hasBegun = true;
        }
    }

    private void copy(MigrationPosition here) throws CallException, InterruptedException {
        if (here.getRevision() < etcd.newest() - LAG_REVISIONS
                && !advance(here, etcd.newest() - LAG_REVISIONS, here.getNextKey())) {
            return;
        }
        MigrationPosition from = Objects.requireNonNull(steps.position());
        changes.keepAfter(from.getRevision());
        Difference page;
        try {
            RangeResponse theirs = etcd.page(from.getNextKey(), null, from.getRevision());
            page = Difference.read(theirs, target.reads(), from.getNextKey(), steps.maxKeyBytes());
        } catch (CallException e) {
            if (e.kind() != Kind.COMPACTED || etcd.revision() <= from.getRevision()) {
                throw e;
            }
            advance(from, etcd.newest(), from.getNextKey());
            return;
        }
        steps.requireFit(page.records());
        report.copying(page);
        if (page.next() != null) {
            steps.sendCopy(from, at(from.getRevision(), page.next()), page.records());
        } else if (page.records().isEmpty() || steps.sendCopy(from, from, page.records())) {
            completeCopy(from);
        }
    }

    /**
     * Applies etcd's changes to the keys already copied, up to a revision that etcd has, or as many as fit into a step.
     *
     * @return whether that revision was reached
     */
    private boolean advance(MigrationPosition from, long revision, @Nullable ByteString nextKey)
            throws CallException, InterruptedException {
        List<KeyValue> records = new ArrayList<>();
        long reached = from.getRevision();
        changes.keepAfter(reached);
        for (long bytes = 0; reached < revision && bytes < Steps.BYTES; reached++) {
            for (Event event : Steps.fitting(changes.take(reached + 1))) {
                if (Difference.isBefore(event.getKv(), nextKey)) {
                    records.add(event.getKv());
                    bytes += Steps.bytes(event.getKv());
                }
            }
        }
        steps.requireFit(records);
        return steps.sendCopy(from, at(reached, nextKey), records) && reached == revision;
    }

    private void completeCopy(MigrationPosition here) throws CallException, InterruptedException {
        if (etcd.revision() >= here.getRevision() + LAG_REVISIONS) {
            advance(here, here.getRevision() + 1, null);
        } else if (steps.sendCopy(here, at(here.getRevision(), null), List.of())
                && etcd.newest() == here.getRevision()) {
            recall(here.getRevision());
        }
        if (revision() > 0) {
            report.say("not copied: etcd's history up to revision " + revision() + ", and any keys of the v2 API");
        }
    }

    /**
     * Sends the keys that changed at the copy's final revision, so that a watch can begin there. Without this, the only
     * loss is that a watch from exactly this revision is cancelled as compacted. Skipped if the revision deleted a key.
     */
    private void recall(long revision) throws CallException, InterruptedException {
        List<Event> events = List.of();
        if (revision > 1) {
            try (Watch watch = etcd.watch(revision)) {
                events = Steps.fitting(watch.poll(revision, IDLE.multipliedBy(2)));
            } catch (CallException e) {
                return;
            }
            if (events.isEmpty() || events.stream().anyMatch(event -> event.getType() == Event.EventType.DELETE)) {
                return;
            }
        }
        target.step(
                etcd.clusterId(),
                MigrationRequest.newBuilder()
                        .setRecall(MigrationRequest.Recall.newBuilder()
                                .setRevision(revision)
                                .addAllKeys(events.stream()
                                        .map(event -> event.getKv().getKey())
                                        .toList())));
    }

    private void follow(MigrationPosition from) throws CallException, InterruptedException {
        hasEmptiedLeases = false;
        changes.keepAfter(from.getRevision());
        List<KeyValue> records = new ArrayList<>();
        long reached = from.getRevision();
        long bytes = 0;
        List<Event> events = reached < etcd.revision() ? changes.take(reached + 1) : changes.poll(reached + 1, IDLE);
        while (!events.isEmpty()) {
            for (Event event : Steps.fitting(events)) {
                records.add(event.getKv());
                bytes += Steps.bytes(event.getKv());
            }
            reached++;
            boolean isFull = bytes >= Steps.BYTES || reached - from.getRevision() >= STEP_REVISIONS;
            events = isFull
                    ? List.of()
                    : reached < etcd.newest() ? changes.take(reached + 1) : changes.poll(reached + 1, Duration.ZERO);
        }
        steps.requireFit(records);
        if (records.isEmpty()) {
            MigrationStatus status = target.status();
            if (!status.hasSource() || !status.getPosition().equals(from)) {
                resetPosition();
            }
        } else {
            steps.send(
                    MigrationRequest.newBuilder()
                            .setFollow(MigrationRequest.Follow.newBuilder().addAllChanges(records)),
                    records,
                    at(reached, null));
        }
    }

    private static MigrationPosition at(long revision, @Nullable ByteString nextKey) {
        MigrationPosition.Builder at = MigrationPosition.newBuilder().setRevision(revision);
        return (nextKey == null ? at : at.setNextKey(nextKey)).build();
    }

    @Override
    public void close() {
        changes.close();
    }
}
