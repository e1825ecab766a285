package io.trivet.server.raft;

import com.google.common.collect.Comparators;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.belonging.PresenceReport;
import io.trivet.server.raft.join.ClusterJoin;
import io.trivet.server.raft.join.FormingOrder;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.Reads;
import io.trivet.server.raft.rejoin.Rejoins;
import io.trivet.server.raft.repair.Donor;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles other members' requests. What only the leader can do is done here or refused. A forwarded request is not
 * forwarded again; otherwise two nodes that disagree on the leader could send it back and forth.
 *
 * <p>Runs on threads of the transport and never blocks them.
 */
public final class PeerService implements Function<PeerRequest, CompletableFuture<PeerResponse>> {
    private static final byte[] NOTHING = {};

    private final NodeConfig config;
    private final DataDirectory directory;
    private final FormingOrder order;
    private final Map<PeerRequest.Kind, Function<byte[], CompletableFuture<PeerResponse>>> handlers =
            new ConcurrentHashMap<>();
    private volatile String group = "";
    private volatile @Nullable Parts parts;

    /**
     * The parts that handle requests once this node is part of the cluster.
     *
     * @param maxTimeout how long forwarded writes may wait in a queue that moves
     */
    record Parts(
            ClusterLog log,
            Reads reads,
            RaftContext context,
            ClusterAdmin admin,
            Rejoins rejoins,
            Takeovers takeovers,
            PeerReports reports,
            NodeIdentity identity,
            Duration maxTimeout,
            BooleanSupplier requiresTokens) {
        /**
         * Introduces this node to one that is not part of the cluster yet, or perhaps not any more. Does not wait for a first
         * leader: when a cluster has just been formed, the members that ask have to vote for it. Nor does it wait for a
         * quorum until the deadline, as the sender is to learn that there is none.
         */
        CompletableFuture<Introduction> introduction(Deadline deadline) {
            return context.leadership().term() == 0
                    ? CompletableFuture.completedFuture(introduction(false))
                    : reads.readBarrier(deadline.withTimeToRespond(), Runnable::run)
                            .handle((confirmed, failure) -> introduction(failure == null));
        }

        private Introduction introduction(boolean hasQuorum) {
            Membership membership = context.members().current();
            return new Introduction(
                    identity,
                    membership,
                    context.status().get().clusterLevel(),
                    hasQuorum && holdsAllVotes(membership),
                    context.members().appliedTerm(),
                    Objects.requireNonNullElse(admin.leader(), ""),
                    requiresTokens.getAsBoolean(),
                    false);
        }

        /**
         * Whether no removed member has its vote any more, so that no quorum needs one. While a batch is applied, the store is ahead of
         * Raft's applied index.
         */
        private boolean holdsAllVotes(Membership membership) {
            long applied = Math.max(
                    context.node().appliedIndex(), context.status().get().appliedIndex());
            return membership.members().stream()
                    .map(Members::raft)
                    .toList()
                    .containsAll(context.node().votersAt(applied).all());
        }
    }

    PeerService(LocalNode local) {
        config = local.config();
        directory = local.directory();
        order = local.formingOrder();
    }

    /** Sets the Raft group to which this node belongs. */
    void admitted(String ofGroup) {
        group = ofGroup;
    }

    /** From now on this node handles all requests of its group. */
    void ready(Parts started) {
        parts = started;
    }

    /**
     * Registers the handler for one kind of request, which is used even before the node is {@link #ready}. The handler
     * must not block.
     */
    void handle(PeerRequest.Kind kind, UnaryOperator<byte[]> handler) {
        handlers.put(kind, body -> done(PeerResponse.ok(handler.apply(body))));
    }

    /** Serves members that repair themselves, also before the node is {@link #ready}. */
    void donate(Donor donor, Executor thread) {
        Stream.of(PeerRequest.Kind.values())
                .filter(PeerRequest.Kind::isOfRepair)
                .forEach(kind -> handlers.put(
                        kind, body -> CompletableFuture.supplyAsync(() -> donor.respond(kind, body), thread)));
    }

    @Override
    public CompletableFuture<PeerResponse> apply(PeerRequest request) {
        Parts started = parts;
        String clusterId = config.clusterId();
        boolean before = request.kind().isBeforeAdmission();
        Function<byte[], CompletableFuture<PeerResponse>> handler = handlers.get(request.kind());
        if (!before && started == null && handler == null) {
            return starting();
        }
        if (!request.group().equals(before ? clusterId : group)) {
            return done(PeerResponse.refused("this node belongs to another cluster, " + clusterId));
        }
        try {
            if (handler != null) {
                return handler.apply(request.body());
            }
            return started == null ? newcomer(request.kind()) : handle(started, request);
        } catch (IOException | StoreException e) {
            return done(PeerResponse.refused(String.valueOf(e.getMessage())));
        }
    }

    /** Introduces this node until it is part of a cluster. */
    private CompletableFuture<PeerResponse> newcomer(PeerRequest.Kind kind) {
        if (kind == PeerRequest.Kind.PRESENCE) {
            return done(PeerResponse.ok(new PresenceReport(directory.identity(), false, List.of()).encode()));
        }
        return kind == PeerRequest.Kind.INTRODUCE
                ? done(PeerResponse.ok(
                        PeerCodec.encode(ClusterJoin.newcomer(config, directory.identity(), order.holder()))))
                : starting();
    }

    private static CompletableFuture<PeerResponse> handle(Parts parts, PeerRequest request) throws IOException {
        Duration timeout = Duration.ofMillis(Math.max(1, request.timeoutMillis()));
        Deadline deadline = Deadline.after(timeout, parts.context().scheduler());
        byte[] body = request.body();
        return switch (request.kind()) {
            case STATUS ->
                done(PeerResponse.ok(PeerCodec.encode(parts.context().status().get())));
            case PROPOSE -> propose(parts, body, timeout);
            case CONFIRM -> done(PeerResponse.ok(PeerCodec.encode(parts.reads().confirmation())));
            case READ_INDEX -> {
                TermConfirmation follower = PeerCodec.decodeConfirmation(body);
                parts.rejoins().recordContact(follower.instance());
                yield parts.reads()
                        .readIndex(follower, deadline)
                        .thenApply(found -> PeerResponse.ok(PeerCodec.encode(found)));
            }
            case TRANSFER, ADD_MEMBER, REMOVE_MEMBER, PROMOTE_MEMBER, DEMOTE_MEMBER, UPDATE_MEMBER ->
                throw new IOException(request.kind() + " is only valid inside ADMINISTER");
            case ADMINISTER ->
                parts.admin()
                        .router()
                        .execute(PeerCodec.decodeAdminRequest(body), deadline)
                        .thenApply(PeerService::ok);
            case INTRODUCE -> parts.introduction(deadline).thenApply(found -> PeerResponse.ok(PeerCodec.encode(found)));
            case JOIN ->
                parts.rejoins().accept(PeerCodec.decodeNewcomer(body), deadline).thenApply(PeerService::ok);
            case MARKS, REPORT_FOR_REPAIR, READ_LOG, OFFER_SNAPSHOT -> starting(); // these have handlers
            case METRICS -> parts.reports().respond();
            case PRESENCE, REPORT_LOG, TAKE_OVER -> parts.takeovers().respond(request.kind(), body);
        };
    }

    private static CompletableFuture<PeerResponse> starting() {
        return done(PeerResponse.failed(FailureException.unavailable(Cause.STARTING, "the node is starting")));
    }

    private static CompletableFuture<PeerResponse> done(PeerResponse response) {
        return CompletableFuture.completedFuture(response);
    }

    private static PeerResponse ok(Object ignored) {
        return PeerResponse.ok(NOTHING);
    }

    /**
     * Decodes the writes before they are proposed, so that nothing gets into the log that a replica could not read. Their timeout
     * restarts while the queue moves. If a client has set its own, the sender enforces that.
     */
    private static CompletableFuture<PeerResponse> propose(Parts parts, byte[] body, Duration timeout) {
        ClusterLog log = parts.log();
        QueueTimeout longest = QueueTimeout.of(Comparators.max(timeout, parts.maxTimeout()));
        Deadline deadline = Deadline.after(timeout, longest, parts.context().scheduler());
        List<Write> forwarded = ProposalCodec.decode(ByteBuffer.wrap(body)).writes();
        return log.proposeForwarded(forwarded, deadline)
                .thenApply(outcomes ->
                        PeerResponse.ok(encoded(outcomes, log.writes().maxBytes())));
    }

    /**
     * Encodes the outcomes within a memory limit. A member forwards only a few writes with large outcomes at a time.
     * But a record may have grown since the member looked at it, and hundreds of writes may return it.
     */
    private static byte[] encoded(List<Outcome> outcomes, long maxBytes) {
        byte[] bytes = OutcomeCodec.encode(outcomes, maxBytes);
        if (bytes == null) {
            throw FailureException.unknown("the leader had no memory for the write's result");
        }
        return bytes;
    }
}
