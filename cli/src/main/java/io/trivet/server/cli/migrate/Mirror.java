package io.trivet.server.cli.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Event;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationPosition;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.etcd.MigrationStatus;
import io.trivet.server.cli.migrate.CallException.Kind;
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
    private RecordLimits limits = RecordLimits.HIGHEST;
    private boolean hasBegun;
    private long steps;

    /** Null when the cluster must be asked for it. */
    private @Nullable MigrationPosition position;

    /** Gives the revision behind the position next. Null before it is needed. */
    private @Nullable Changes changes;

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
            forget();
            if (e.kind() != Kind.COMPACTED && e.kind() != Kind.TOO_LARGE) {
                throw e;
            }
            copyAgain(String.valueOf(e.getMessage()));
        }
    }

    /** Has the next step ask the cluster where it is. */
    void forget() {
        position = null;
        close();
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
                    + " of them, and must have none; trivet list shows them"
                    + (status.getFinishedAt() == 0
                            ? ""
                            : "; a migration into it was finished at revision " + status.getFinishedAt()));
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
        if (status.hasSource() && etcd.has(own)) {
            position = status.getPosition();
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

    private void begin(long revision) throws CallException, InterruptedException {
        boolean isDone = send(MigrationRequest.newBuilder().setBegin(revision), at(revision, ByteString.EMPTY));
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
        changes(from); // from now on etcd sends them, whatever it compacts
        Difference page;
        try {
            page = Difference.read(etcd, target.reads(), from.getNextKey(), from.getRevision(), 0);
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
        for (long bytes = 0; reached < revision && bytes < STEP_BYTES; reached++) {
            for (Event event : changes(from).take()) {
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
    }

    /** Without it only a watch from this very revision is cancelled as compacted. It is left out where etcd has deleted something there. */
    private void recall(long revision) throws CallException, InterruptedException {
        List<Event> events = List.of();
        if (revision > 1) {
            try (Changes watch = etcd.watch(revision, false)) {
                events = watch.poll(IDLE.multipliedBy(2));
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
        Changes watch = changes(from);
        List<KeyValue> records = new ArrayList<>();
        long reached = from.getRevision();
        long bytes = 0;
        List<Event> events = reached < etcd.revision() ? watch.take() : watch.poll(IDLE);
        while (!events.isEmpty()) {
            for (Event event : events) {
                records.add(event.getKv());
                bytes += bytes(event.getKv());
            }
            reached++;
            boolean isFull = bytes >= STEP_BYTES || reached - from.getRevision() >= STEP_REVISIONS;
            events = isFull ? List.of() : reached < etcd.newest() ? watch.take() : watch.poll(Duration.ZERO);
        }
        requireFit(records);
        if (records.isEmpty()) {
            MigrationStatus status = target.status();
            if (!status.hasSource() || !status.getPosition().equals(from)) {
                forget();
            }
        } else {
            leases.copyNew(records);
            send(
                    MigrationRequest.newBuilder()
                            .setFollow(MigrationRequest.Follow.newBuilder().addAllChanges(records)),
                    at(reached, null));
        }
    }

    /** A compaction at the first revision of a watch may drop its deletions, so the one before it must be there. */
    private Changes changes(MigrationPosition here) throws CallException, InterruptedException {
        if (changes == null) {
            changes = etcd.watch(here.getRevision() + 1, false);
            if (!etcd.has(here.getRevision())) {
                throw new CallException(Kind.COMPACTED, "etcd has compacted revision " + here.getRevision());
            }
        }
        return changes;
    }

    /** A record that is too large does no harm if etcd no longer has it. */
    private void requireFit(List<KeyValue> records) throws CallException, InterruptedException {
        for (KeyValue record : records) {
            String refusal = limits.refusal(record);
            if (refusal != null) {
                boolean stays = etcd.get(record.getKey()).stream().anyMatch(now -> limits.refusal(now) != null);
                throw new CallException(
                        stays ? Kind.REFUSED : Kind.TOO_LARGE,
                        stays ? refusal : "etcd no longer has a record that was too large");
            }
        }
    }

    private boolean sendCopy(MigrationPosition from, MigrationPosition to, List<KeyValue> records)
            throws CallException, InterruptedException {
        leases.copyNew(records);
        return send(
                MigrationRequest.newBuilder()
                        .setCopy(MigrationRequest.Copy.newBuilder()
                                .setFrom(from)
                                .setTo(to)
                                .addAllRecords(records)),
                to);
    }

    /** Returns whether the cluster has done it. */
    private boolean send(MigrationRequest.Builder step, MigrationPosition to)
            throws CallException, InterruptedException {
        Result result = target.step(etcd.clusterId(), step).getResult();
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
        if (changes != null) {
            changes.close();
            changes = null;
        }
    }
}
