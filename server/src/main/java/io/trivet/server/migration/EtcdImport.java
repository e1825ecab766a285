package io.trivet.server.migration;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.statemachine.Store;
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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Fills an empty store from an {@link EtcdFile}, with the steps of a migration. Equal files give equal stores, as each member restores by
 * itself: no clock and no setting has a part in the steps. One thread.
 */
public final class EtcdImport {
    private static final long SOURCE = 1;
    private static final int STEP_BYTES = 4 << 20;
    private static final int LEASES_PER_STEP = 10_000;
    private static final int MAX_REFUSED = 1_000;

    private final Store store;
    private final RecordLimits limits;
    private final Position position;
    private final LongConsumer progress;
    private final Set<Long> leases = new HashSet<>();

    /** Why the version of a key that was read last cannot come. A later one may replace it. */
    private final Map<ByteString, String> refused = new LinkedHashMap<>();

    private final List<CopiedRecord> records = new ArrayList<>();
    private long bytes;
    private long appliedBytes;

    private EtcdImport(Store store, RecordLimits limits, long revision, LongConsumer progress) {
        this.store = store;
        this.limits = limits;
        this.position = new Position(revision, new byte[0]);
        this.progress = progress;
    }

    /**
     * @param revision that of the file
     * @param progress receives how many bytes are in the store so far
     * @throws EtcdFileException also when a current record is above the limits
     */
    public static void run(EtcdFile file, long revision, RecordLimits limits, Store store, LongConsumer progress)
            throws IOException {
        new EtcdImport(store, limits, revision, progress).fill(file);
    }

    private void fill(EtcdFile file) throws IOException {
        apply(new Command.RaiseLevel(Level.NEWEST));
        step(new MigrationStep.Begin(position.revision()));
        copyLeases(file);
        file.records(this::add);
        if (!refused.isEmpty()) {
            throw refusal();
        }
        copy(new Position(position.revision(), null));
        try {
            step(new MigrationStep.Finish(position.revision(), EtcdAccounts.changes(file.accounts())));
        } catch (IllegalArgumentException e) {
            throw EtcdFileException.damaged(String.valueOf(e.getMessage()));
        }
    }

    /** Their TTL restarts, as in etcd. */
    private void copyLeases(EtcdFile file) throws IOException {
        List<CopiedLease> step = new ArrayList<>();
        file.leases(lease -> {
            if (lease.getId() > 0) {
                leases.add(lease.getId());
                step.add(new CopiedLease(lease.getId(), Math.max(1, lease.getTtl()), Math.max(1, lease.getTtl())));
            }
            if (step.size() == LEASES_PER_STEP) {
                step(new MigrationStep.SetLeases(step));
                step.clear();
            }
        });
        step(new MigrationStep.SetLeases(step));
    }

    /** In etcd too, a record stays if its lease is not in the file. */
    private void add(KeyValue version) throws IOException {
        boolean lacksLease = version.getLease() > 0 && !leases.contains(version.getLease());
        KeyValue record = lacksLease ? version.toBuilder().clearLease().build() : version;
        refused.compute(record.getKey(), (key, earlier) -> limits.refusal(record));
        if (refused.size() > MAX_REFUSED) {
            throw refusal();
        } else if (RecordLimits.HIGHEST.refusal(record) == null) {
            CopiedRecord copied = RecordLimits.HIGHEST.copied(record);
            records.add(copied);
            bytes += copied.bytes();
        }
        if (bytes - appliedBytes >= STEP_BYTES) {
            copy(position);
        }
    }

    private EtcdFileException refusal() {
        return new EtcdFileException(
                "cannot be used: " + refused.values().iterator().next());
    }

    private void copy(Position to) throws EtcdFileException {
        step(new MigrationStep.Copy(position, to, records));
        records.clear();
        appliedBytes = bytes;
        progress.accept(bytes);
    }

    private void step(MigrationStep step) throws EtcdFileException {
        if (apply(new Command.Migrate(SOURCE, step)) instanceof Outcome.NotPossible refusal) {
            throw switch (refusal.reason()) {
                case LEASE_FULL ->
                    new EtcdFileException("cannot be used: a lease has more records than one may have here");
                case TOO_MANY_TOKENS ->
                    new EtcdFileException(
                            "cannot be used: it has more users, roles or permissions than a cluster may have");
                default -> new EtcdFileException("was changed while it was read");
            };
        }
    }

    private Outcome apply(Command command) {
        byte[] entry = ProposalCodec.encode(new Proposal(0, command), store.level());
        return store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(entry))))
                .get(0)
                .get(0);
    }
}
