package io.trivet.server.etcdfile;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.server.etcdfile.EtcdFile.Version;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.CopiedLease;
import io.trivet.statemachine.command.MigrationStep.Position;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.KeyRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Fills an empty store from an {@link EtcdFile}, with the steps of a migration. Equal files give equal stores, as each
 * member restores by itself: the steps depend on no clock and no setting. Not thread-safe.
 *
 * <p>Limits apply to the current records alone, but the file is in the order of revisions, and its keys may not fit
 * into memory. So it is read twice. The first pass replays the history, with an empty placeholder for each record that
 * is large or has a lease. The store then shows which versions are current, and the second pass checks those and
 * replaces their placeholders.
 */
public final class EtcdImport {
    /**
     * Must rise whenever the same file yields a different store than before. Members that were restored with different
     * versions must not form a cluster.
     */
    public static final int VERSION = 2;

    private static final long SOURCE = 1;
    private static final int STEP_BYTES = 4 << 20;
    private static final int LEASES_PER_STEP = 10_000;
    private static final int SMALL_VALUE_BYTES = 1 << 10;

    private final Store store;
    private final RecordLimits limits;
    private final Position position;
    private final LongConsumer progress;
    private final List<CopiedRecord> records = new ArrayList<>();
    private long bytes;
    private long appliedBytes;
    private long omittedLeases;
    private long recordsWithoutLease;
    private String oneWithoutLease = "";

    private EtcdImport(Store store, RecordLimits limits, long revision, LongConsumer progress) {
        this.store = store;
        this.limits = limits;
        this.position = new Position(revision, new byte[0]);
        this.progress = progress;
    }

    /**
     * @param revision the file's revision
     * @param progress receives how many bytes are in the store so far
     * @return warnings of what the store lacks, or may have wrong; {@link AccountWarnings} has those of users and roles
     * @throws EtcdFileException also when a current record is above the limits
     */
    public static List<String> run(
            EtcdFile file, long revision, RecordLimits limits, Store store, LongConsumer progress) throws IOException {
        EtcdImport run = new EtcdImport(store, limits, revision, progress);
        run.fill(file);
        return run.warnings(file);
    }

    private void fill(EtcdFile file) throws IOException {
        apply(new Command.RaiseLevel(Level.MIGRATION)); // another level needs another VERSION
        step(new MigrationStep.Begin(position.revision()));
        copyLeases(file);
        file.records(this::replay);
        copy(position);
        file.records(this::complete);
        copy(new Position(position.revision(), null));
        try {
            step(new MigrationStep.Finish(position.revision(), EtcdAccounts.changes(file.accounts())));
        } catch (IllegalArgumentException e) {
            throw EtcdFileException.corrupt(String.valueOf(e.getMessage()));
        }
    }

    private List<String> warnings(EtcdFile file) throws IOException {
        List<String> warnings = new ArrayList<>();
        if (!file.hasDigest()) {
            warnings.add("the file has no digest, so corruption may go unnoticed; it may lack etcd's last writes");
        }
        for (long member : file.corruptMembers()) {
            warnings.add("etcd has the alarm CORRUPT for its member " + Long.toHexString(member)
                    + "; if the file is of that member, restore that of another");
        }
        if (omittedLeases > 0) {
            warnings.add("leases with a negative ID are omitted: " + omittedLeases);
        }
        if (recordsWithoutLease > 0) {
            warnings.add("records whose lease etcd does not have never expire: " + recordsWithoutLease + ", such as "
                    + oneWithoutLease);
        }
        return warnings;
    }

    /** Copies the leases. Their TTLs restart, as in etcd. */
    private void copyLeases(EtcdFile file) throws IOException {
        List<CopiedLease> step = new ArrayList<>();
        file.leases(lease -> {
            if (lease.getId() > 0) {
                step.add(new CopiedLease(lease.getId(), Math.max(1, lease.getTtl()), Math.max(1, lease.getTtl())));
            } else {
                omittedLeases++;
            }
            if (step.size() == LEASES_PER_STEP) {
                step(new MigrationStep.SetLeases(step));
                step.clear();
            }
        });
        step(new MigrationStep.SetLeases(step));
    }

    private void replay(Version version) throws EtcdFileException {
        KeyValue record = version.record();
        long revision = record.getModRevision();
        if (record.getVersion() == 0) {
            add(CopiedRecord.deletion(storedKey(record), revision));
        } else if (needsPlaceholder(version)) {
            add(new CopiedRecord(storedKey(record), revision, revision, 1, 0, new byte[0]));
        } else {
            add(RecordLimits.HIGHEST.copied(record));
        }
    }

    private static boolean needsPlaceholder(Version version) {
        return version.valueBytes() > SMALL_VALUE_BYTES
                || version.record().getLease() != 0
                || RecordLimits.HIGHEST.refusal(version.record()) != null;
    }

    /** A digest stands for a key that is too long for any store. It is deleted again, or the file is refused. */
    private static byte[] storedKey(KeyValue record) {
        if (record.getKey().size() <= RecordLimits.HIGHEST.maxKeyBytes()) {
            return record.getKey().toByteArray();
        }
        MessageDigest digest = Sha256.digest();
        digest.update("placeholder of ".getBytes(StandardCharsets.US_ASCII));
        digest.update(record.getKey().asReadOnlyByteBuffer());
        return digest.digest();
    }

    private void complete(Version version) throws EtcdFileException {
        KeyValue record = version.record();
        String refusal = limits.refusal(record, version.valueBytes());
        if ((refusal == null && !needsPlaceholder(version)) || !isCurrent(record)) {
            return;
        } else if (refusal != null) {
            throw EtcdFileException.unusable(refusal);
        }
        add(RecordLimits.HIGHEST.copied(withKnownLease(record)));
    }

    private boolean isCurrent(KeyValue version) {
        KeyRecord current = store.read(storedKey(version)).record();
        return current != null && current.modRevision() == version.getModRevision();
    }

    /** In etcd too, a record stays if its lease is not in the file. */
    private KeyValue withKnownLease(KeyValue record) {
        if (record.getLease() == 0 || store.view(view -> view.lease(record.getLease()) != null)) {
            return record;
        }
        recordsWithoutLease++;
        oneWithoutLease = RecordLimits.name(record);
        return record.toBuilder().clearLease().build();
    }

    private void add(CopiedRecord record) throws EtcdFileException {
        records.add(record);
        bytes += record.bytes();
        if (bytes - appliedBytes >= STEP_BYTES) {
            copy(position);
        }
    }

    private void copy(Position to) throws EtcdFileException {
        step(new MigrationStep.Copy(position, to, records));
        records.clear();
        appliedBytes = bytes;
        progress.accept(bytes);
    }

    private void step(MigrationStep step) throws EtcdFileException {
        if (apply(new Command.Migrate(SOURCE, step)) instanceof Outcome.NotPossible refusal) {
            throw refusal(refusal.reason());
        }
    }

    private EtcdFileException refusal(Reason reason) {
        return switch (reason) {
            case LEASE_FULL -> {
                CopiedRecord record = ofFullLease();
                yield EtcdFileException.unusable("the lease " + Long.toHexString(record.lease())
                        + " has more than 100,000 records or 64 MiB, such as the key "
                        + RecordLimits.quoted(ByteString.copyFrom(record.key())));
            }
            case TOO_MANY_TOKENS -> EtcdFileException.unusable(EtcdFile.TOO_MANY_ACCOUNTS);
            default -> new EtcdFileException("was changed while it was read");
        };
    }

    /**
     * Finds a record of the lease that is full. A step's refusal names no lease, so its records are retried lease by
     * lease.
     */
    private CopiedRecord ofFullLease() {
        for (List<CopiedRecord> ofLease : records.stream()
                .collect(Collectors.groupingBy(CopiedRecord::lease))
                .values()) {
            if (apply(new Command.Migrate(SOURCE, new MigrationStep.Copy(position, position, ofLease)))
                    instanceof Outcome.NotPossible) {
                return ofLease.get(0);
            }
        }
        throw new IllegalStateException("no lease is full");
    }

    private Outcome apply(Command command) {
        byte[] entry = ProposalCodec.encode(new Proposal(0, command), store.level());
        return store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(entry))))
                .get(0)
                .get(0);
    }
}
