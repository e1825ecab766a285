package io.trivet.server.http.migration;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.MigrationPosition;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.MigrationStatusRequest;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.etcdfile.EtcdAccounts;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.PartLimit;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.CopiedLease;
import io.trivet.statemachine.command.MigrationStep.Position;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.Migration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code trivet.Migration}, for {@code bin/trivet migrate}. */
public final class MigrationCalls {
    /** The maximum size of the records in a step, unless one value is longer. */
    public static final int MAX_STEP_BYTES = 8 << 20;

    /** What a record counts toward {@link #MAX_STEP_BYTES} in addition to its key and value. */
    public static final int RECORD_BYTES = 64;

    private static final Logger LOG = LoggerFactory.getLogger(MigrationCalls.class);
    private static final int REST = 64 << 10;

    private final StoreAccess access;
    private final TokenService tokens;
    private final ClientWrites writes;
    private final Executor readers;
    private final RecordLimits limits;
    private final NodeConfig.Auth auth;
    private final Scheduler scheduler;

    /** The highest revision that a status or a step has reported, and since when. Guarded by this. */
    private long reportedRevision = -1;

    private long reportedSince;

    public MigrationCalls(Services services, NodeConfig config) {
        this.access = services.access();
        this.tokens = services.tokens();
        this.writes = new ClientWrites(services.reads(), services.writes(), services.leases());
        this.readers = services.lists().parts();
        this.limits = RecordLimits.of(config.limits());
        this.auth = config.auth();
        this.scheduler = services.scheduler();
    }

    public void addTo(EtcdMethods methods) {
        EtcdService migration = new EtcdService("trivet.Migration", "", Rule.ADMIN, REST);
        methods.add(
                migration.read("Status"),
                MigrationStatusRequest.getDefaultInstance(),
                (request, message) -> access.whenFresh(
                        request.linearizable(), request.executor(), readers, () -> access.view(this::status)));
        int stepBytes = Math.max(MAX_STEP_BYTES, limits.maxValueBytes()) + REST;
        EtcdService steps = migration.withMaxBytes(stepBytes).withParts(PartLimit.of(MAX_STEP_BYTES / RECORD_BYTES));
        methods.add(steps.write("Step"), MigrationRequest.getDefaultInstance(), this::step);
    }

    private MigrationStatus status(StoreView view) {
        Migration migration = view.migration();
        Accounts accounts = tokens.known();
        MigrationStatus.Builder status = MigrationStatus.newBuilder()
                .setKeys(view.state().keys())
                .setUnchangedMillis(unchangedMillis(view.state().revision()))
                .setFinishedAt(view.migratedAt())
                .setHasUsersOrRoles(accounts.hasUsersOrRoles())
                .setWaitingTokens(
                        auth.isOn() || accounts.isOn() ? 0 : accounts.tokens().size())
                .setUsesCertificates(auth.clientCertificates())
                .setMaxKeyBytes(limits.maxKeyBytes())
                .setMaxValueBytes(limits.maxValueBytes());
        MigrationPosition.Builder position =
                MigrationPosition.newBuilder().setRevision(view.state().revision());
        if (migration != null) {
            status.setSource(migration.source());
            if (migration.nextKey() != null) {
                position.setNextKey(ByteString.copyFrom(migration.nextKey()));
            }
        }
        return status.setPosition(position).build();
    }

    private synchronized long unchangedMillis(long revision) {
        if (revision > reportedRevision) {
            reportedRevision = revision;
            reportedSince = scheduler.nanoTime();
        }
        return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - reportedSince);
    }

    private CompletableFuture<MigrationResponse> step(Request request, MigrationRequest message) {
        MigrationStep step;
        try {
            step = step(message);
        } catch (IllegalArgumentException e) {
            throw new GrpcStatus(GrpcStatus.Code.INVALID_ARGUMENT, String.valueOf(e.getMessage())).exception();
        }
        request.setSubjects(() -> List.of(AuditSubject.none()));
        return writes.write(request, new Command.Migrate(message.getSource(), step), null, null)
                .thenApply(outcome -> {
                    Result result = result(outcome);
                    unchangedMillis(outcome.revision());
                    if (result == Result.DONE && message.hasBegin()) {
                        LOG.info(
                                "a copy of etcd begins at revision {}; clients cannot write until the migration is finished",
                                outcome.revision());
                    } else if (result == Result.DONE && message.hasFinish()) {
                        LOG.info("the migration from etcd is finished at revision {}", outcome.revision());
                    }
                    return MigrationResponse.newBuilder().setResult(result).build();
                });
    }

    private static Result result(Outcome outcome) {
        Outcome.Reason reason = outcome instanceof Outcome.NotPossible refusal ? refusal.reason() : null;
        if (reason == Outcome.Reason.MIGRATION_ELSEWHERE) {
            return Result.ELSEWHERE;
        } else if (reason == Outcome.Reason.MIGRATION_DIFFERS || reason == Outcome.Reason.TOO_LARGE) {
            return Result.COPY_AGAIN;
        }
        ErrorResponses.requirePossible(outcome);
        return Result.DONE;
    }

    private MigrationStep step(MigrationRequest message) {
        return switch (message.getStepCase()) {
            case BEGIN -> new MigrationStep.Begin(revision(message.getBegin()));
            case COPY ->
                new MigrationStep.Copy(
                        position(message.getCopy().getFrom()),
                        position(message.getCopy().getTo()),
                        records(message.getCopy().getRecordsList()));
            case FOLLOW -> new MigrationStep.Follow(records(message.getFollow().getChangesList()));
            case RECALL ->
                new MigrationStep.Recall(
                        message.getRecall().getRevision(),
                        message.getRecall().getKeysList().stream()
                                .map(ByteString::toByteArray)
                                .toList());
            case LEASES ->
                new MigrationStep.SetLeases(message.getLeases().getLeasesList().stream()
                        .map(MigrationCalls::lease)
                        .toList());
            case FINISH ->
                new MigrationStep.Finish(
                        message.getFinish().getRevision(),
                        EtcdAccounts.changes(message.getFinish().getAccounts()));
            case ABORT -> new MigrationStep.Abort();
            case STEP_NOT_SET -> throw new IllegalArgumentException("this node does not know the step");
        };
    }

    /** Checks that a revision leaves enough room for those that follow. */
    private static long revision(long revision) {
        if (revision > Long.MAX_VALUE / 2) {
            throw new IllegalArgumentException("revision " + revision + " is too high");
        }
        return revision;
    }

    private static Position position(MigrationPosition position) {
        return new Position(
                revision(position.getRevision()),
                position.hasNextKey() ? position.getNextKey().toByteArray() : null);
    }

    private List<CopiedRecord> records(List<KeyValue> records) {
        return records.stream().map(limits::copied).toList();
    }

    /**
     * Converts a lease, and adds a second to its remaining time: etcd rounds that down, and no lease may expire early.
     */
    private static CopiedLease lease(LeaseTimeToLiveResponse lease) {
        return new CopiedLease(
                lease.getID(), lease.getGrantedTTL(), Math.max(0, Math.min(lease.getGrantedTTL(), lease.getTTL() + 1)));
    }
}
