package io.trivet.server.raft.repair;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import io.trivet.server.log.RecordSource;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.repair.DonorReport.State;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Responds to members that repair themselves. Thread-safe; all methods may wait for the disk. */
public final class Donor {
    /** A batch of records has at least this size, unless the log lacks the next record. */
    static final int BATCH_BYTES = 1 << 20;

    private final Function<String, DonorReport> report;
    private final RecordSource log;
    private final Callable<@Nullable String> snapshot;

    /**
     * @param report builds the report for the member with a given instance
     * @param snapshot as {@link RaftSnapshots#offer}
     */
    private Donor(Function<String, DonorReport> report, RecordSource log, Callable<@Nullable String> snapshot) {
        this.report = report;
        this.log = log;
        this.snapshot = snapshot;
    }

    /** The donor of a node that takes part in Raft. */
    public static Donor of(
            RaftContext context,
            RaftStorage storage,
            RaftSnapshots snapshots,
            Store store,
            PositionExchange positions,
            Fence fence) {
        return new Donor(
                instance -> report(context, storage, store, positions.of(instance), fence),
                storage.logFiles(),
                snapshots::offer);
    }

    /** The donor of a node that is repairing itself. */
    static Donor of(String id, SalvagedData salvaged) {
        DonorReport report = new DonorReport(
                id,
                State.IN_REPAIR,
                0,
                EntryId.NONE,
                EntryId.NONE,
                salvaged.hardState().committedIndex(),
                List.of(),
                AcknowledgedPosition.NONE);
        return new Donor(instance -> report, salvaged.log(), () -> null);
    }

    /** Builds the report. The term must be read last, so that it is no lower than that of any entry in the report. */
    private static DonorReport report(
            RaftContext context, RaftStorage storage, Store store, AcknowledgedPosition acknowledged, Fence fence) {
        MemberStatus own = context.status().get();
        RaftLog log = context.node().log();
        long applied = store.appliedIndex();
        EntryId appliedId = new EntryId(applied, log.term(applied));
        EntryId last = log.last();
        boolean isInLog = appliedId.term() > 0 && applied <= last.index(); // not while it loads a snapshot
        List<Address> voters = context.node().voters().all();
        State state = own.isSuspect() ? State.SUSPECT : State.SOUND;
        return new DonorReport(
                context.self(),
                fence.isPassedAt(last.index()) ? state : State.IN_REPAIR,
                storage.term(),
                last,
                isInLog ? appliedId : EntryId.NONE,
                Math.max(own.committedIndex(), own.appliedIndex()),
                voters,
                acknowledged);
    }

    /** @param kind a kind for which {@link Kind#isOfRepair} holds */
    public PeerResponse respond(Kind kind, byte[] body) {
        try {
            return PeerResponse.ok(
                    switch (kind) {
                        case READ_LOG -> records(ByteBuffer.wrap(body).getLong());
                        case OFFER_SNAPSHOT ->
                            Objects.requireNonNullElse(snapshot.call(), "").getBytes(StandardCharsets.UTF_8);
                        default ->
                            report.apply(new String(body, StandardCharsets.UTF_8))
                                    .encode();
                    });
        } catch (Exception e) {
            return PeerResponse.refused(String.valueOf(e.getMessage()));
        }
    }

    private byte[] records(long from) throws IOException {
        return new ByteWriter(BATCH_BYTES)
                .list(log.read(from, BATCH_BYTES), (record, to) -> to.bytes(record))
                .toBytes();
    }
}
