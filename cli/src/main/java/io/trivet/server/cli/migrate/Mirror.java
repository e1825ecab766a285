package io.trivet.server.cli.migrate;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.trivet.etcd.Event;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationPosition;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.RangeResponse;
import io.trivet.server.cli.migrate.CallException.Kind;
import io.trivet.server.http.migration.MigrationCalls;
import io.trivet.server.migration.RecordLimits;
import io.trivet.statemachine.storage.Migration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes the cluster equal to etcd, one {@link #step} at a time. */
final class Mirror implements AutoCloseable {
    static final int STEP_BYTES = 2 << 20;

    private static final int STEP_REVISIONS = 2_000;
    private static final int STEP_DELETIONS = 1_000;

    /** A step has room for this beside the revisions that it has already. */
    private static final int MAX_REVISION_BYTES = MigrationCalls.MAX_STEP_BYTES - STEP_BYTES - (1 << 20);

    /**
     * A copy stays so far behind etcd. It ends with the first of these revisions, so a client that has listed a part of the keys finds its
     * revision compacted. The second is followed, so a watch can begin there.
     */
    private static final int REVISIONS_IN_HAND = 2;

    private static final Duration IDLE = Duration.ofMillis(500);

    private final Reads etcd;
    private final Target target;
    private final LeaseCopy leases;
    private final Screen screen;
    private final Changes changes;
    private RecordLimits limits = RecordLimits.HIGHEST;
    private boolean hasBegun;
    private long steps;

    /** Null when the cluster must be asked for it. */
    private @Nullable MigrationPosition position;

    /** Whether the running copy began without records that have a lease. */
    private boolean hasEmptiedLeases;

    /** Another command has finished or aborted the migration. */
    static final class EndedException extends Exception {
        /** The revision; 0 after an abort. */
        final long finishedAt;

        private EndedException(long finishedAt) {
            this.finishedAt = finishedAt;
        }
    }

    Mirror(Reads etcd, Target target, LeaseCopy leases, Screen screen) {
        this.etcd = etcd;
        this.target = target;
        this.leases = leases;
        this.screen = screen;
        this.changes = new Changes(etcd);
    }

    /** At most what a record takes of a step, on the wire and in the log. */
    static int bytes(KeyValue record) {
        return 64 + record.getKey().size() + record.getValue().size();
    }

    /** Whether the cluster is known to have been closed for writes. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** How many the cluster has done for this command. */
    long steps() {
        return steps;
    }

    /** The revision at which the cluster has all keys; 0 while it has not, or that is not known. */
    long revision() {
        return position == null || position.hasNextKey() ? 0 : position.getRevision();
    }

    /** Does a bounded piece of work. With nothing to do, it waits a moment for etcd's next change. */
    void step() throws CallException, EndedException, InterruptedException {
        try {
            if (position == null) {
                resume();
            } else if (position.hasNextKey()) {
                copy(position);
            } else {
                follow(position);
            }
        } catch (CallException e) {
            MigrationPosition stuck = position;
            forget();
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

    /** Has the next step ask the cluster where it is. */
    void forget() {
        position = null;
    }

    /** Checks that the cluster can take this etcd, and changes nothing. */
    MigrationStatus check() throws CallException, EndedException, InterruptedException {
        MigrationStatus status = target.status();
        long own = status.getPosition().getRevision();
        long theirs = etcd.revision(); // read second: another command may advance the copy
        if (!status.hasSource() && hasBegun) {
            throw new EndedException(status.getFinishedAt());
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
        limits = new RecordLimits(status.getMaxKeyBytes(), status.getMaxValueBytes());
        return status;
    }

    private void resume() throws CallException, EndedException, InterruptedException {
        MigrationStatus status = check();
        long own = status.getPosition().getRevision();
        if (status.hasSource() && (changes.hasAfter(own) || etcd.has(own))) {
            if (status.getPosition().hasNextKey() && !changes.hasAfter(own)) {
                screen.expect(etcd.count(status.getPosition().getNextKey()));
            }
            position = status.getPosition();
            changes.keepAfter(own); // the next step may come after a comparison, when etcd is far ahead
            return;
        } else if (status.hasSource()) {
            screen.say("etcd has compacted revision " + own + ": copying what differs");
        }
        long latest = etcd.newest();
        long revision = Math.max(Math.max(1, own), latest - REVISIONS_IN_HAND);
        while (revision < latest && !etcd.has(revision)) {
            revision++;
        }
        begin(revision);
    }

    /** Leaves out the revisions up to etcd's newest. Records that are equal are not written again. */
    void copyAgain(String reason) throws CallException, EndedException, InterruptedException {
        screen.say(reason + ": copying what differs");
        forget();
        check();
        begin(etcd.newest());
    }

    /**
     * A lease may have been too full only in the past, or only together with records that etcd has deleted since. So the copy begins
     * anew, without any record that has a lease. If that overfills one too, it is too full now.
     */
    private void emptyLeases(String reason) throws CallException, EndedException, InterruptedException {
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
                if (position == null || !sendCopy(position, position, step)) {
                    return;
                }
            }
            start = Pages.next(page);
        }
        hasEmptiedLeases = position != null;
    }

    private void begin(long revision) throws CallException, InterruptedException {
        changes.beginAfter(
                revision); // before a busy etcd is far ahead; from now on it sends them, whatever it compacts
        screen.expect(etcd.count(ByteString.EMPTY));
        hasEmptiedLeases = false;
        boolean isDone =
                send(MigrationRequest.newBuilder().setBegin(revision), List.of(), at(revision, ByteString.EMPTY));
        if (isDone && !hasBegun) {
            screen.say("the cluster takes no writes until the migration is finished");
            hasBegun = true;
        }
    }

    private void copy(MigrationPosition here) throws CallException, InterruptedException {
        if (here.getRevision() < etcd.newest() - REVISIONS_IN_HAND
                && !advance(here, etcd.newest() - REVISIONS_IN_HAND, here.getNextKey())) {
            return;
        }
        MigrationPosition from = Objects.requireNonNull(position);
        changes.keepAfter(from.getRevision());
        Difference page;
        try {
            RangeResponse theirs = etcd.page(from.getNextKey(), null, from.getRevision());
            page = Difference.read(theirs, target.reads(), from.getNextKey(), limits.maxKeyBytes());
        } catch (CallException e) {
            if (e.kind() != Kind.COMPACTED || etcd.revision() <= from.getRevision()) {
                throw e;
            }
            advance(from, etcd.newest(), from.getNextKey());
            return;
        }
        requireFit(page.records());
        screen.copying(page);
        if (page.next() != null) {
            sendCopy(from, at(from.getRevision(), page.next()), page.records());
        } else if (page.records().isEmpty() || sendCopy(from, from, page.records())) {
            end(from);
        }
    }

    /**
     * Applies etcd's changes to the keys that are copied, up to a revision that etcd has, or as many as a step takes.
     *
     * @return whether that revision is reached
     */
    private boolean advance(MigrationPosition from, long revision, @Nullable ByteString nextKey)
            throws CallException, InterruptedException {
        List<KeyValue> records = new ArrayList<>();
        long reached = from.getRevision();
        changes.keepAfter(reached);
        for (long bytes = 0; reached < revision && bytes < STEP_BYTES; reached++) {
            for (Event event : fitting(changes.take(reached + 1))) {
                if (Difference.isBefore(event.getKv(), nextKey)) {
                    records.add(event.getKv());
                    bytes += bytes(event.getKv());
                }
            }
        }
        requireFit(records);
        return sendCopy(from, at(reached, nextKey), records) && reached == revision;
    }

    private void end(MigrationPosition here) throws CallException, InterruptedException {
        if (etcd.revision() >= here.getRevision() + REVISIONS_IN_HAND) {
            advance(here, here.getRevision() + 1, null);
        } else if (sendCopy(here, at(here.getRevision(), null), List.of()) && etcd.newest() == here.getRevision()) {
            recall(here.getRevision());
        }
        if (revision() > 0) {
            screen.say("not copied: etcd's history up to revision " + revision() + ", and any keys of the v2 API");
        }
    }

    /** Without it only a watch from this very revision is cancelled as compacted. It is left out where etcd has deleted something there. */
    private void recall(long revision) throws CallException, InterruptedException {
        List<Event> events = List.of();
        if (revision > 1) {
            try (Watch watch = etcd.watch(revision)) {
                events = fitting(watch.poll(revision, IDLE.multipliedBy(2)));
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
            for (Event event : fitting(events)) {
                records.add(event.getKv());
                bytes += bytes(event.getKv());
            }
            reached++;
            boolean isFull = bytes >= STEP_BYTES || reached - from.getRevision() >= STEP_REVISIONS;
            events = isFull
                    ? List.of()
                    : reached < etcd.newest() ? changes.take(reached + 1) : changes.poll(reached + 1, Duration.ZERO);
        }
        requireFit(records);
        if (records.isEmpty()) {
            MigrationStatus status = target.status();
            if (!status.hasSource() || !status.getPosition().equals(from)) {
                forget();
            }
        } else {
            send(
                    MigrationRequest.newBuilder()
                            .setFollow(MigrationRequest.Follow.newBuilder().addAllChanges(records)),
                    records,
                    at(reached, null));
        }
    }

    /** Returns the events of a revision, if a step has room for them. */
    private static List<Event> fitting(List<Event> events) throws CallException {
        if (events.stream().mapToLong(event -> bytes(event.getKv())).sum() > MAX_REVISION_BYTES) {
            throw new CallException(
                    Kind.TOO_LARGE,
                    "revision " + events.get(0).getKv().getModRevision() + " is too large for one step");
        }
        return events;
    }

    /** A record that is too large does no harm if etcd no longer has it. */
    private void requireFit(List<KeyValue> records) throws CallException, InterruptedException {
        for (KeyValue record : records) {
            String refusal = limits.refusal(record);
            if (refusal != null) {
                boolean stays = etcd.get(record.getKey(), 0).stream().anyMatch(now -> limits.refusal(now) != null);
                throw new CallException(
                        stays ? Kind.REFUSED : Kind.TOO_LARGE,
                        stays ? refusal : "etcd no longer has a record that was too large");
            }
        }
    }

    private boolean sendCopy(MigrationPosition from, MigrationPosition to, List<KeyValue> records)
            throws CallException, InterruptedException {
        return send(
                MigrationRequest.newBuilder()
                        .setCopy(MigrationRequest.Copy.newBuilder()
                                .setFrom(from)
                                .setTo(to)
                                .addAllRecords(records)),
                records,
                to);
    }

    /** Returns whether the cluster has done it. */
    private boolean send(MigrationRequest.Builder step, List<KeyValue> records, MigrationPosition to)
            throws CallException, InterruptedException {
        leases.copyNew(records);
        Result result;
        try {
            result = target.step(etcd.clusterId(), step).getResult();
        } catch (CallException e) {
            throw e.kind() == Kind.LEASE_FULL
                    ? new CallException(e.kind(), LeaseCopy.suspects(records) + " exceeds the limit of a lease")
                    : e;
        }
        if (result == Result.DONE) {
            position = to;
            steps++;
            return true;
        } else if (result == Result.COPY_AGAIN && target.status().getPosition().equals(position)) {
            throw new CallException(
                    Kind.TOO_LARGE, "the cluster cannot make revision " + (revision() + 1) + " in one step");
        }
        forget();
        return false;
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
