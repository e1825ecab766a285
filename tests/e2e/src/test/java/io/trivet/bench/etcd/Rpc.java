package io.trivet.bench.etcd;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoUtils;
import io.trivet.etcd.AlarmRequest;
import io.trivet.etcd.AlarmResponse;
import io.trivet.etcd.AuthDisableRequest;
import io.trivet.etcd.AuthEnableRequest;
import io.trivet.etcd.AuthRoleAddRequest;
import io.trivet.etcd.AuthRoleGrantPermissionRequest;
import io.trivet.etcd.AuthStatusRequest;
import io.trivet.etcd.AuthStatusResponse;
import io.trivet.etcd.AuthUserAddRequest;
import io.trivet.etcd.AuthUserGrantRoleRequest;
import io.trivet.etcd.AuthUserRevokeRoleRequest;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.AuthenticateResponse;
import io.trivet.etcd.CampaignRequest;
import io.trivet.etcd.CampaignResponse;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.CompactionResponse;
import io.trivet.etcd.DefragmentRequest;
import io.trivet.etcd.DefragmentResponse;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.HashKVRequest;
import io.trivet.etcd.HashKVResponse;
import io.trivet.etcd.HealthCheckRequest;
import io.trivet.etcd.HealthCheckResponse;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaderResponse;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.LeaseRevokeRequest;
import io.trivet.etcd.LeaseRevokeResponse;
import io.trivet.etcd.LeaseTimeToLiveRequest;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.LockRequest;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.MemberListRequest;
import io.trivet.etcd.MemberListResponse;
import io.trivet.etcd.ProclaimRequest;
import io.trivet.etcd.ProclaimResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.ResignRequest;
import io.trivet.etcd.ResignResponse;
import io.trivet.etcd.StatusRequest;
import io.trivet.etcd.StatusResponse;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import io.trivet.etcd.UnlockRequest;
import io.trivet.etcd.UnlockResponse;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import java.util.HashMap;
import java.util.Map;

/** The calls of etcd's gRPC API, by the names that scripts use: {@code Range}, {@code LeaseGrant}. */
public final class Rpc {

    private static final Map<String, MethodDescriptor<Message, Message>> CALLS = new HashMap<>();

    static {
        add("KV/Range", RangeRequest.getDefaultInstance(), RangeResponse.getDefaultInstance());
        add("KV/Put", PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance());
        add("KV/DeleteRange", DeleteRangeRequest.getDefaultInstance(), DeleteRangeResponse.getDefaultInstance());
        add("KV/Txn", TxnRequest.getDefaultInstance(), TxnResponse.getDefaultInstance());
        add("KV/Compact", CompactionRequest.getDefaultInstance(), CompactionResponse.getDefaultInstance());
        add("Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
        add("Lease/LeaseGrant", LeaseGrantRequest.getDefaultInstance(), LeaseGrantResponse.getDefaultInstance());
        add("Lease/LeaseRevoke", LeaseRevokeRequest.getDefaultInstance(), LeaseRevokeResponse.getDefaultInstance());
        add(
                "Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.getDefaultInstance(),
                LeaseKeepAliveResponse.getDefaultInstance());
        add(
                "Lease/LeaseTimeToLive",
                LeaseTimeToLiveRequest.getDefaultInstance(),
                LeaseTimeToLiveResponse.getDefaultInstance());
        add("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance(), LeaseLeasesResponse.getDefaultInstance());
        add("Cluster/MemberList", MemberListRequest.getDefaultInstance(), MemberListResponse.getDefaultInstance());
        add("Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.getDefaultInstance());
        add("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.getDefaultInstance());
        add("Maintenance/Defragment", DefragmentRequest.getDefaultInstance(), DefragmentResponse.getDefaultInstance());
        add("Maintenance/HashKV", HashKVRequest.getDefaultInstance(), HashKVResponse.getDefaultInstance());
        add("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), AuthStatusResponse.getDefaultInstance());
        add("Auth/Authenticate", AuthenticateRequest.getDefaultInstance(), AuthenticateResponse.getDefaultInstance());
        add("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance(), Empty.getDefaultInstance());
        add("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance(), Empty.getDefaultInstance());
        add("Auth/UserAdd", AuthUserAddRequest.getDefaultInstance(), Empty.getDefaultInstance());
        add("Auth/UserGrantRole", AuthUserGrantRoleRequest.getDefaultInstance(), Empty.getDefaultInstance());
        add("Auth/UserRevokeRole", AuthUserRevokeRoleRequest.getDefaultInstance(), Empty.getDefaultInstance());
        add("Auth/RoleAdd", AuthRoleAddRequest.getDefaultInstance(), Empty.getDefaultInstance());
        add(
                "Auth/RoleGrantPermission",
                AuthRoleGrantPermissionRequest.getDefaultInstance(),
                Empty.getDefaultInstance());
        add("v3lockpb.Lock/Lock", LockRequest.getDefaultInstance(), LockResponse.getDefaultInstance());
        add("v3lockpb.Lock/Unlock", UnlockRequest.getDefaultInstance(), UnlockResponse.getDefaultInstance());
        add(
                "v3electionpb.Election/Campaign",
                CampaignRequest.getDefaultInstance(),
                CampaignResponse.getDefaultInstance());
        add(
                "v3electionpb.Election/Proclaim",
                ProclaimRequest.getDefaultInstance(),
                ProclaimResponse.getDefaultInstance());
        add("v3electionpb.Election/Leader", LeaderRequest.getDefaultInstance(), LeaderResponse.getDefaultInstance());
        add("v3electionpb.Election/Resign", ResignRequest.getDefaultInstance(), ResignResponse.getDefaultInstance());
        add(
                "grpc.health.v1.Health/Check",
                HealthCheckRequest.getDefaultInstance(),
                HealthCheckResponse.getDefaultInstance());
    }

    private Rpc() {}

    public static MethodDescriptor<Message, Message> named(String name) {
        MethodDescriptor<Message, Message> call = CALLS.get(name);
        if (call == null) {
            throw new IllegalArgumentException("no call " + name);
        }
        return call;
    }

    /** The request of a call, from protobuf's text format. */
    public static Message request(String name, String text) {
        PrototypeMarshaller<Message> marshaller =
                (PrototypeMarshaller<Message>) named(name).getRequestMarshaller();
        Message.Builder request = marshaller.getMessagePrototype().newBuilderForType();
        try {
            TextFormat.merge(text, request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(name + " " + text + ": " + e.getMessage(), e);
        }
        return request.build();
    }

    private static void add(String path, Message request, Message response) {
        String full = path.contains(".") ? path : "etcdserverpb." + path;
        CALLS.put(
                path.substring(path.indexOf('/') + 1),
                MethodDescriptor.<Message, Message>newBuilder()
                        .setFullMethodName(full)
                        .setType(MethodType.UNKNOWN)
                        .setRequestMarshaller(ProtoUtils.marshaller(request))
                        .setResponseMarshaller(ProtoUtils.marshaller(response))
                        .build());
    }
}
