package io.trivet.bench.load.kubernetes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ManagedChannel;
import io.trivet.bench.load.etcd.EtcdGrpc;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.generator.ResponseListener;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes and lists records with the calls of Kubernetes' API server: see {@code store.go} in
 * {@code k8s.io/apiserver/pkg/storage/etcd3}.
 */
public class ApiServerConnection extends EtcdGrpc {

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final int pageSize;

    /** @param pageSize how many records a list reads with one call */
    public ApiServerConnection(ManagedChannel channel, int pageSize) {
        super(channel, true);
        this.pageSize = pageSize;
    }

    /** Acts as {@code GuaranteedUpdate}, or as {@code Create} if the record does not exist. */
    @Override
    public void compareAndSet(byte[] key, byte[] value, long revision, ResponseListener listener) {
        write(List.of(put(key, value)), revision, listener);
    }

    /** Writes records in one transaction, if each has the expected revision. */
    protected final void write(List<PutRequest> puts, long expected, ResponseListener listener) {
        PutRequest first = puts.get(0);
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (PutRequest put : puts) {
            request.addCompare(unchanged(put.getKey(), expected))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        if (expected != 0) {
            RangeRequest current =
                    RangeRequest.newBuilder().setKey(first.getKey()).build();
            request.addFailure(RequestOp.newBuilder().setRequestRange(current));
        }
        call(KVGrpc.getTxnMethod(), request.build(), listener, (response, to) -> {
            if (response.getSucceeded()) {
                written(first, expected, response.getHeader().getRevision(), to);
            } else {
                refused(first, response, to);
            }
        });
    }

    /** Reports a successful write; {@code replaced} is the record's previous revision. */
    void written(PutRequest put, long replaced, long revision, ResponseListener listener) {
        listener.written(revision);
    }

    /** Reports a transaction whose comparison has failed. */
    protected void refused(PutRequest put, TxnResponse response, ResponseListener listener) {
        if (response.getResponsesCount() == 0) {
            listener.conflict();
        } else {
            found(response.getResponses(0).getResponseRange(), listener);
        }
    }

    /** Acts as {@code GetList}: reads page by page, all at the revision of the first. */
    @Override
    public void list(byte[] start, byte[] end, int limit, ResponseListener listener) {
        list(range(start, end, pageSize).build(), new ArrayList<>(), listener);
    }

    private void list(RangeRequest page, List<Entry> records, ResponseListener listener) {
        call(KVGrpc.getRangeMethod(), page, listener, (response, to) -> {
            records.addAll(entries(response));
            if (!response.getMore() || response.getKvsCount() == 0) {
                to.page(records);
                return;
            }
            ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
            long revision = page.getRevision() == 0 ? response.getHeader().getRevision() : page.getRevision();
            list(
                    page.toBuilder()
                            .setKey(last.concat(ZERO))
                            .setRevision(revision)
                            .build(),
                    records,
                    to);
        });
    }
}
