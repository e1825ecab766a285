package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.AlarmMember;
import io.trivet.etcd.AlarmRequest;
import io.trivet.etcd.AlarmRequest.AlarmAction;
import io.trivet.etcd.AlarmResponse;
import io.trivet.etcd.AlarmType;
import io.trivet.etcd.DefragmentRequest;
import io.trivet.etcd.DefragmentResponse;
import io.trivet.etcd.HealthCheckRequest;
import io.trivet.etcd.HealthCheckResponse;
import io.trivet.etcd.HealthCheckResponse.ServingStatus;
import io.trivet.etcd.MemberListRequest;
import io.trivet.etcd.MemberListResponse;
import io.trivet.etcd.MoveLeaderRequest;
import io.trivet.etcd.StatusRequest;
import io.trivet.etcd.StatusResponse;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.message.Request;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.StoreAccess;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code etcdserverpb.Cluster} and {@code etcdserverpb.Maintenance}, as far as clients need them, and gRPC's health
 * check.
 */
final class ClusterCalls {
    static final EtcdService MAINTENANCE =
            new EtcdService("etcdserverpb.Maintenance", "/v3/maintenance/", Rule.OPERATE, EtcdApi.REST);

    /** The maintenance calls that concern only this node, and need no quorum. */
    static final EtcdService LOCAL_MAINTENANCE = MAINTENANCE.with(Rule.OPERATE_ALONE);

    private final ClusterService cluster;
    private final StoreAccess access;
    private final ResponseHeaders headers;
    private final long quotaBytes;

    ClusterCalls(Services services, ResponseHeaders headers, long quotaBytes) {
        this.cluster = services.cluster();
        this.access = services.access();
        this.headers = headers;
        this.quotaBytes = quotaBytes;
    }

    void addTo(EtcdMethods methods) {
        // Some clients list the members before they log in.
        EtcdService members = new EtcdService("etcdserverpb.Cluster", "/v3/cluster/", Rule.OPEN, EtcdApi.REST);
        methods.add(members.read("MemberList", "member/list"), MemberListRequest.getDefaultInstance(), this::members);
        EtcdService state = MAINTENANCE.with(Rule.ANY_TOKEN);
        methods.add(state.read("Status", "status"), StatusRequest.getDefaultInstance(), this::status);
        methods.add(state.read("Alarm", "alarm"), AlarmRequest.getDefaultInstance(), this::alarms);
        methods.add(
                LOCAL_MAINTENANCE.read("Defragment", "defragment"),
                DefragmentRequest.getDefaultInstance(),
                (request, message) -> CompletableFuture.completedFuture(DefragmentResponse.getDefaultInstance()));
        methods.add(
                MAINTENANCE.write("MoveLeader", "transfer-leadership"),
                MoveLeaderRequest.getDefaultInstance(),
                this::moveLeader);
        EtcdService health = new EtcdService("grpc.health.v1.Health", "", Rule.OPEN, EtcdApi.REST);
        methods.add(health.read("Check"), HealthCheckRequest.getDefaultInstance(), this::health);
    }

    private CompletableFuture<MemberListResponse> members(Request request, MemberListRequest message) {
        return message.getLinearizable()
                ? afterBarrier(request, () -> members(request))
                : CompletableFuture.completedFuture(members(request));
    }

    private <T> CompletableFuture<T> afterBarrier(Request request, Supplier<T> read) {
        return access.whenFresh(
                request.readOptions(Consistency.LINEARIZABLE, 0), request.executor(), request.executor(), read);
    }

    private MemberListResponse members(Request request) {
        MemberListResponse.Builder response = MemberListResponse.newBuilder().setHeader(headers.now());
        String scheme = request.isEncrypted() ? "https://" : "http://";
        for (Member member : cluster.members()) {
            response.addMembers(io.trivet.etcd.Member.newBuilder()
                    .setID(id(member.id()))
                    .setName(member.id())
                    .addPeerURLs("http://" + member.raft())
                    .addClientURLs(scheme + member.http())
                    .setIsLearner(!cluster.hasVote(member)));
        }
        return response.build();
    }

    private long id(@Nullable String nodeId) {
        return nodeId == null ? 0 : ResponseHeaders.memberId(cluster.clusterId(), nodeId);
    }

    private CompletableFuture<StatusResponse> status(Request request, StatusRequest message) {
        MemberStatus own = cluster.own();
        long bytes = Math.max(1, cluster.storeBytes()); // etcdctl 3.6 divides by it
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(headers.at(own.revision()))
                .setVersion(VersionCalls.VERSION)
                .setDbSize(bytes)
                .setDbSizeInUse(bytes)
                .setDbSizeQuota(quotaBytes)
                .setStorageVersion(VersionCalls.CLUSTER_VERSION)
                .setLeader(id(own.leader()))
                .setRaftIndex(own.committedIndex())
                .setRaftTerm(own.term())
                .setRaftAppliedIndex(own.appliedIndex())
                .setIsLearner(!cluster.vote().ok());
        if (own.leader() == null) {
            response.addErrors(EtcdErrors.NO_LEADER.text());
        }
        if (!own.shortage().isEmpty()) {
            response.addErrors(own.shortage());
        }
        return CompletableFuture.completedFuture(response.build());
    }

    /**
     * Alarms are raised and cleared automatically, by a lack of disk space or by corruption. So disarming one succeeds
     * without effect, and activating one is refused.
     */
    private CompletableFuture<AlarmResponse> alarms(Request request, AlarmRequest message) {
        if (message.getAction() == AlarmAction.ACTIVATE) {
            throw EtcdErrors.ALARMS_ARE_AUTOMATIC.exception();
        }
        if (message.getAction() != AlarmAction.GET) {
            return afterBarrier(
                    request,
                    () -> AlarmResponse.newBuilder().setHeader(headers.now()).build());
        }
        return afterBarrier(request, cluster::status)
                .thenCompose(Function.identity())
                .thenApply(status -> {
                    AlarmResponse.Builder response =
                            AlarmResponse.newBuilder().setHeader(headers.at(status.revision()));
                    status.members().forEach(member -> addAlarms(response, member, message.getAlarm()));
                    return response.build();
                });
    }

    private void addAlarms(AlarmResponse.Builder response, MemberView member, AlarmType wanted) {
        AlarmMember.Builder alarm =
                AlarmMember.newBuilder().setMemberID(id(member.member().id()));
        if (!member.status().shortage().isEmpty() && wanted != AlarmType.CORRUPT) {
            response.addAlarms(alarm.setAlarm(AlarmType.NOSPACE));
        }
        if (member.status().isSuspect() && wanted != AlarmType.NOSPACE) {
            response.addAlarms(alarm.setAlarm(AlarmType.CORRUPT));
        }
    }

    private CompletableFuture<Message> moveLeader(Request request, MoveLeaderRequest message) {
        String to = cluster.members().stream()
                .map(Member::id)
                .filter(member -> id(member) == message.getTargetID())
                .findFirst()
                .orElseThrow(EtcdErrors.BAD_TRANSFEREE::exception);
        return cluster.transferLeadership(to, request.authorization().token(), request.timeout())
                .thenApply(done -> headers.alone());
    }

    private CompletableFuture<HealthCheckResponse> health(Request request, HealthCheckRequest message) {
        if (!message.getService().isEmpty()) {
            throw EtcdErrors.UNKNOWN_SERVICE.exception();
        }
        boolean serves = cluster.localReadiness().ok() && !request.isLeaderless();
        return CompletableFuture.completedFuture(HealthCheckResponse.newBuilder()
                .setStatus(serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
                .build());
    }
}
