package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.trivet.bench.etcd.Rpc;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import java.util.stream.IntStream;

/** The keys below one prefix, and a channel on which it reads and writes them. Thread-safe. */
final class Keys {
    /** The size of a Kubernetes pod. */
    static final int POD = 6_000;

    /** Almost the largest value. */
    static final int LARGE = 1_400_000;

    private static final ByteString FILLER = ByteString.copyFromUtf8("x".repeat(LARGE));

    final String prefix;

    /** The fields of a request that select all these keys, in protobuf's text format. */
    final String range;

    final ManagedChannel channel;
    private final Crowd crowd;

    Keys(Crowd crowd, String name) {
        this.crowd = crowd;
        this.prefix = name + "/";
        this.range = "key: '" + prefix + "' range_end: '" + name + "0' ";
        this.channel = crowd.connect();
    }

    PutRequest.Builder putRequest(String name, int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + name))
                .setValue(FILLER.substring(0, bytes));
    }

    Message rangeRequest(String options) {
        return Rpc.request("Range", range + options);
    }

    Message watchRequest(String options) {
        return Rpc.request("Watch", "create_request {" + range + options + "}");
    }

    /** Returns the revision. */
    long put(String name, int bytes) {
        return ((PutResponse) crowd.call(channel, "Put", putRequest(name, bytes).build()))
                .getHeader()
                .getRevision();
    }

    /** Puts a multiple of 100 records, and returns the last revision. */
    long fill(int records, int bytes) {
        long revision = 0;
        for (int from = 0; from < records; from += 100) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            IntStream.range(from, from + 100)
                    .forEach(i -> puts.addSuccessBuilder().setRequestPut(putRequest("pod" + i, bytes)));
            revision = ((TxnResponse) crowd.call(channel, "Txn", puts.build()))
                    .getHeader()
                    .getRevision();
        }
        return revision;
    }

    RangeResponse list(ManagedChannel over, String options) {
        return (RangeResponse) crowd.call(over, "Range", rangeRequest(options));
    }

    long count() {
        return list(channel, "count_only: true").getCount();
    }

    void deleteAll() {
        crowd.call(channel, "DeleteRange", range);
    }

    /** Returns the lease's id. */
    long grant() {
        return ((LeaseGrantResponse) crowd.call(channel, "LeaseGrant", "TTL: 600")).getID();
    }

    /** Waits for a lock of etcd's API, and releases it. */
    void lockAndRelease(String name) {
        Message held = crowd.call(channel, "Lock", "name: '" + prefix + name + "' lease: " + grant());
        release(((LockResponse) held).getKey().toStringUtf8());
    }

    /** Deletes the key of a held lock. */
    void release(String key) {
        assertEquals(1, ((DeleteRangeResponse) crowd.call(channel, "DeleteRange", "key: '" + key + "'")).getDeleted());
    }
}
