package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.replay.EntryChain.Link;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Advances a replica to the last state that has a given revision. Only applying an entry shows how many revisions it
 * creates. So a segment that may overshoot is applied tentatively, rolled back, and applied again up to the right
 * entry.
 *
 * <p>One entry can create several revisions: it may batch the writes of several clients, expire several leases, or copy
 * several revisions from etcd. Such an entry is split between two revisions. A revision itself is never split.
 */
final class RevisionSearch {
    private final Replica replica;
    private final long revision;

    /** The first entry that takes the store past the wanted revision; null until it is found. */
    private @Nullable Entry overshooting;

    /** The lowest revision above the wanted one that the store has had. */
    private long above;

    RevisionSearch(Replica replica, long revision) {
        this.replica = replica;
        this.revision = revision;
    }

    /** Applies a link up to the wanted revision. Returns whether the rest of it would overshoot. */
    boolean stopsIn(Link link) throws UnusableObjectException, ArchiveException {
        if (link.segment().end().revision() <= revision) {
            replica.apply(link.segment(), link.entries());
            return false;
        }
        replica.save();
        replica.apply(link.segment(), link.entries(), this::tryBatch);
        Entry entry = overshooting;
        if (entry == null) {
            return false;
        }
        replica.rollBack();
        replica.apply(link.segment(), EntryChain.between(link.entries(), 0, entry.index() - 1));
        if (replica.store().revision() < revision) {
            split(entry);
        }
        return true;
    }

    /** The next revision of the cluster, if it has skipped the wanted one; otherwise 0. */
    long skippedTo() {
        return replica.store().revision() < revision ? above : 0;
    }

    private void tryBatch(List<Entry> batch, Runnable apply) {
        apply.run();
        Store store = replica.store();
        for (int i = 0; overshooting == null && store.revision() > revision; i++) {
            above = store.revisionUpTo(batch.get(i).index());
            overshooting = above > revision ? batch.get(i) : null;
        }
    }

    /** Applies as many parts of an entry as possible without overshooting, found by binary search. */
    private void split(Entry entry) throws ArchiveException {
        Proposal whole = ProposalCodec.decode(entry.data());
        int fit = 0;
        int tooMany = parts(whole);
        replica.save();
        while (tooMany - fit > 1) {
            int count = (fit + tooMany) >>> 1;
            replica.applyPart(first(count, entry, whole));
            if (replica.store().revision() > revision) {
                tooMany = count;
                above = replica.store().revision();
            } else {
                fit = count;
            }
            replica.rollBack();
        }
        if (fit > 0) {
            replica.applyPart(first(fit, entry, whole));
        }
    }

    /**
     * The number of parts that a proposal can be split into. Each part raises the revision by at most one, unless it
     * skips revisions.
     */
    private static int parts(Proposal proposal) {
        Command command = proposal.writes().get(0).command();
        if (command instanceof Command.Expire expire) {
            return 1 + expire.leases().size(); // its keys come first
        } else if (command instanceof Command.Migrate migrate
                && migrate.step() instanceof MigrationStep.Follow follow) {
            return (int) follow.changes().stream()
                    .mapToLong(CopiedRecord::modRevision)
                    .distinct()
                    .count();
        }
        return proposal.writes().size();
    }

    private static Entry first(int count, Entry entry, Proposal whole) {
        Write write = whole.writes().get(0);
        List<Write> writes;
        if (write.command() instanceof Command.Expire expire) {
            writes = with(
                    write, new Command.Expire(expire.keys(), expire.leases().subList(0, count - 1)));
        } else if (write.command() instanceof Command.Migrate migrate
                && migrate.step() instanceof MigrationStep.Follow follow) {
            long end = follow.changes().get(0).modRevision() + count;
            List<CopiedRecord> changes = follow.changes().stream()
                    .takeWhile(change -> change.modRevision() < end)
                    .toList();
            writes = with(write, new Command.Migrate(migrate.source(), new MigrationStep.Follow(changes)));
        } else {
            writes = whole.writes().subList(0, count);
        }
        Proposal part = new Proposal(whole.wallMillis(), whole.clusterMillis(), whole.stalledSince(), writes);
        byte[] data = ProposalCodec.encode(part, Level.NEWEST);
        return new Entry(entry.index(), entry.term(), ByteBuffer.wrap(data));
    }

    private static List<Write> with(Write write, Command command) {
        return List.of(new Write(command, write.token(), write.idempotencyKey(), write.lock()));
    }
}
