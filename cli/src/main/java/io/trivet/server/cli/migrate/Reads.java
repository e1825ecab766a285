package io.trivet.server.cli.migrate;

import com.google.protobuf.ByteString;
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
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.SnapshotRequest;
import io.trivet.etcd.SnapshotResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.cli.migrate.CallException.Kind;
import io.trivet.server.migration.RecordLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What both sides are asked through etcd's API. Nothing here writes, and all reads are linearizable. */
final class Reads {
    /** As a key the first of all, as an end none. */
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final int PAGE_BYTES = 2 << 20;
    private static final int MAX_PAGE_KEYS = 2_000;

    private final Connection connection;
    private long clusterId;
    private long newest;

    /** etcd limits a page by its keys alone, so this follows the size of the values. */
    private int pageKeys = 16;

    Reads(Connection connection) {
        this.connection = connection;
    }

    /** Known after the first read. */
    long clusterId() {
        return clusterId;
    }

    /** The revision that the last read has told. */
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

    /** The current record of a key: one, or none. */
    List<KeyValue> get(ByteString key) throws CallException, InterruptedException {
        return range(RangeRequest.newBuilder().setKey(key)).getKvsList();
    }

    /**
     * The first records of a range.
     *
     * @param start empty for the first key of all
     * @param end null for none
     * @param revision 0 for the newest
     */
    RangeResponse page(ByteString start, @Nullable ByteString end, long revision)
            throws CallException, InterruptedException {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(start.isEmpty() ? ZERO : start)
                .setRangeEnd(end == null ? ZERO : end)
                .setRevision(revision);
        while (true) {
            try {
                RangeResponse page = range(request.setLimit(pageKeys));
                long fitting = (long) PAGE_BYTES * Math.max(1, page.getKvsCount()) / page.getSerializedSize();
                pageKeys = (int) Math.max(1, Math.min(fitting, Math.min(4 * pageKeys, MAX_PAGE_KEYS)));
                return page;
            } catch (CallException e) {
                if (e.kind() != Kind.TOO_LARGE) {
                    throw e;
                } else if (pageKeys == 1) {
                    KeyValue record = range(request.setKeysOnly(true)).getKvs(0);
                    throw CallException.refused(
                            "the value of " + RecordLimits.name(record) + " is longer than limits.max_value can be");
                }
                pageKeys = Math.max(1, pageKeys / 8);
            }
        }
    }

    private RangeResponse range(RangeRequest.Builder request) throws CallException, InterruptedException {
        RangeResponse response =
                connection.call("etcdserverpb.KV/Range", request.build(), RangeResponse.getDefaultInstance());
        if (clusterId != 0 && clusterId != response.getHeader().getClusterId()) {
            throw CallException.refused(
                    connection.node() + " belongs to another cluster than the node that was asked before");
        }
        clusterId = response.getHeader().getClusterId();
        newest = response.getHeader().getRevision();
        return response;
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

    /** One that has ended has the granted TTL 0. */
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

    /** Of all keys. Without fragments: to make those of a large deletion takes etcd minutes. */
    Changes watch(long firstRevision, boolean withPrevious) throws CallException, InterruptedException {
        revision();
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setStartRevision(firstRevision)
                        .setPrevKv(withPrevious))
                .build();
        return new Changes(
                connection.open("etcdserverpb.Watch/Watch", request, false, WatchResponse.getDefaultInstance()),
                firstRevision);
    }

    /** The read before it makes sure that the member has all that is written. */
    Connection.Responses<SnapshotResponse> snapshot() throws CallException, InterruptedException {
        revision();
        return connection.open(
                "etcdserverpb.Maintenance/Snapshot",
                SnapshotRequest.getDefaultInstance(),
                true,
                SnapshotResponse.getDefaultInstance());
    }
}
