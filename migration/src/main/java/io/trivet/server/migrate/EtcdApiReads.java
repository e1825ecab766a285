package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.AlarmMember;
import io.trivet.etcd.AlarmRequest;
import io.trivet.etcd.AlarmResponse;
import io.trivet.etcd.AlarmType;
import io.trivet.etcd.AuthRoleListRequest;
import io.trivet.etcd.AuthRoleListResponse;
import io.trivet.etcd.AuthUserListRequest;
import io.trivet.etcd.AuthUserListResponse;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.LeaseStatus;
import io.trivet.etcd.LeaseTimeToLiveRequest;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.Member;
import io.trivet.etcd.MemberListRequest;
import io.trivet.etcd.MemberListResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.SnapshotRequest;
import io.trivet.etcd.SnapshotResponse;
import io.trivet.etcd.StatusRequest;
import io.trivet.etcd.StatusResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.migrate.CallException.Kind;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads from either side through etcd's API. Nothing here writes, and all reads of the newest revision are
 * linearizable.
 */
final class EtcdApiReads {
    /** The single zero byte. As a key it is the lowest, and as a range end it means no upper bound. */
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Connection connection;
    private final Pages.Source ranges;
    private final Pages pages;
    private long clusterId;
    private long member;
    private long newest;

    /** Reads etcd. */
    EtcdApiReads(Connection connection) {
        this(connection, request -> send(connection, request), Pages.ETCD_KEYS);
    }

    /**
     * @param ranges sends a range request over the connection
     * @param maxKeys the maximum number of keys in one request
     */
    EtcdApiReads(Connection connection, Pages.Source ranges, int maxKeys) {
        this.connection = connection;
        this.ranges = ranges;
        this.pages = new Pages(this::rangeOfPage, maxKeys);
    }

    /** The ID of the member that served the last read. */
    long member() {
        return member;
    }

    /** See {@link Connection#node}. */
    URI node() {
        return connection.node();
    }

    /** The cluster's ID, which is known after the first read. */
    long clusterId() {
        return clusterId;
    }

    /** The revision that the last read reported. */
    long newest() {
        return newest;
    }

    long revision() throws CallException, InterruptedException {
        range(RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true));
        return newest;
    }

    /** Whether a revision is not compacted. */
    boolean has(long revision) throws CallException, InterruptedException {
        try {
            range(RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true).setRevision(revision));
            return true;
        } catch (CallException e) {
            if (e.kind() == Kind.COMPACTED) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Returns a key's record, or an empty list.
     *
     * @param revision 0 for the newest
     */
    List<KeyValue> get(ByteString key, long revision) throws CallException, InterruptedException {
        return range(RangeRequest.newBuilder().setKey(key).setRevision(revision))
                .getKvsList();
    }

    /** The number of keys from {@code start} on. */
    long count(ByteString start) throws CallException, InterruptedException {
        return pages.count(start, null, 0);
    }

    /** See {@link Pages#read}. */
    RangeResponse page(ByteString start, @Nullable ByteString end, long revision)
            throws CallException, InterruptedException {
        return pages.read(start, end, revision);
    }

    /** See {@link Pages#readLike}. */
    RangeResponse pageLike(RangeResponse copy, ByteString start, long revision)
            throws CallException, InterruptedException {
        return pages.readLike(copy, start, revision);
    }

    /**
     * Uses a serializable read for a revision that the member has, so that the leader is not involved. Falls back to a
     * linearizable one, because after a switch of members the new one may not have that revision yet.
     */
    private RangeResponse rangeOfPage(RangeRequest.Builder request) throws CallException, InterruptedException {
        boolean isThere = request.getRevision() > 0 && request.getRevision() <= newest;
        try {
            return range(request.setSerializable(isThere));
        } catch (CallException e) {
            if (!isThere || e.kind() != Kind.UNAVAILABLE) {
                throw e;
            }
            return range(request.setSerializable(false));
        }
    }

    static RangeResponse send(Connection connection, RangeRequest.Builder request)
            throws CallException, InterruptedException {
        return connection.call("etcdserverpb.KV/Range", request.build(), RangeResponse.getDefaultInstance());
    }

    private RangeResponse range(RangeRequest.Builder request) throws CallException, InterruptedException {
        RangeResponse response = ranges.range(request);
        if (clusterId != 0 && clusterId != response.getHeader().getClusterId()) {
            throw CallException.refused(
                    connection.node() + " belongs to another cluster than the node that was asked before");
        }
        clusterId = response.getHeader().getClusterId();
        member = response.getHeader().getMemberId();
        newest = Math.max(
                request.getSerializable() ? newest : 0, response.getHeader().getRevision());
        return response;
    }

    /** Fails if etcd has a CORRUPT alarm. etcd keeps serving reads under this alarm. */
    void requireIntact() throws CallException, InterruptedException {
        AlarmResponse alarms = connection.call(
                "etcdserverpb.Maintenance/Alarm",
                AlarmRequest.getDefaultInstance(),
                AlarmResponse.getDefaultInstance());
        for (AlarmMember alarm : alarms.getAlarmsList()) {
            if (alarm.getAlarm() == AlarmType.CORRUPT) {
                throw CallException.refused("etcd has a CORRUPT alarm"
                        + (alarm.getMemberID() == 0 ? "" : " for its member " + Long.toHexString(alarm.getMemberID()))
                        + ", so its records may be wrong; remove the corrupt member, then run etcdctl alarm disarm");
            }
        }
    }

    List<Member> members() throws CallException, InterruptedException {
        return connection
                .call(
                        "etcdserverpb.Cluster/MemberList",
                        MemberListRequest.getDefaultInstance(),
                        MemberListResponse.getDefaultInstance())
                .getMembersList();
    }

    /** The size of etcd's database, with all revisions. {@code Long.MAX_VALUE} if etcd reports it only to root. */
    long databaseBytes() throws CallException, InterruptedException {
        try {
            StatusResponse status = connection.call(
                    "etcdserverpb.Maintenance/Status",
                    StatusRequest.getDefaultInstance(),
                    StatusResponse.getDefaultInstance());
            return status.getDbSizeInUse() > 0 ? status.getDbSizeInUse() : status.getDbSize();
        } catch (CallException e) {
            if (e.isFinal()) {
                return Long.MAX_VALUE;
            }
            throw e;
        }
    }

    List<Long> leases() throws CallException, InterruptedException {
        return connection
                .call(
                        "etcdserverpb.Lease/LeaseLeases",
                        LeaseLeasesRequest.getDefaultInstance(),
                        LeaseLeasesResponse.getDefaultInstance())
                .getLeasesList()
                .stream()
                .map(LeaseStatus::getID)
                .toList();
    }

    /** Reads the TTLs of leases. An expired or revoked lease has a granted TTL of 0. */
    List<LeaseTimeToLiveResponse> timesToLive(List<Long> leases) throws CallException, InterruptedException {
        return connection.callAll(
                "etcdserverpb.Lease/LeaseTimeToLive",
                leases.stream()
                        .map(id -> LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                        .toList(),
                LeaseTimeToLiveResponse.getDefaultInstance());
    }

    List<ByteString> keysOfLease(long id) throws CallException, InterruptedException {
        return connection
                .call(
                        "etcdserverpb.Lease/LeaseTimeToLive",
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(id)
                                .setKeys(true)
                                .build(),
                        LeaseTimeToLiveResponse.getDefaultInstance())
                .getKeysList();
    }

    boolean hasAccounts() throws CallException, InterruptedException {
        return connection
                                .call(
                                        "etcdserverpb.Auth/UserList",
                                        AuthUserListRequest.getDefaultInstance(),
                                        AuthUserListResponse.getDefaultInstance())
                                .getUsersCount()
                        > 0
                || connection
                                .call(
                                        "etcdserverpb.Auth/RoleList",
                                        AuthRoleListRequest.getDefaultInstance(),
                                        AuthRoleListResponse.getDefaultInstance())
                                .getRolesCount()
                        > 0;
    }

    /**
     * Opens a watch of all keys. It does not ask for fragments, because etcd takes minutes to fragment a large
     * deletion.
     */
    Watch watch(long firstRevision) throws CallException, InterruptedException {
        revision();
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setStartRevision(firstRevision))
                .build();
        return new Watch(
                connection.open("etcdserverpb.Watch/Watch", request, false, WatchResponse.getDefaultInstance()),
                firstRevision);
    }

    /** Streams a snapshot. The preceding linearizable read ensures that the member has all writes. */
    Connection.Responses<SnapshotResponse> snapshot() throws CallException, InterruptedException {
        revision();
        return connection.open(
                "etcdserverpb.Maintenance/Snapshot",
                SnapshotRequest.getDefaultInstance(),
                true,
                SnapshotResponse.getDefaultInstance());
    }
}
